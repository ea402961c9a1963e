package io.matriarch.endtoend;

import io.matriarch.lab.Lab;
import io.matriarch.lab.LabPlan;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The first half of the lab, on data that somebody has made by hand. */
@Tag("real")
@Tag("long")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class LectureLabTest implements LectureSteps {
    @RegisterExtension
    static final Course COURSE =
            new Course(
                    LabPlan.three()
                            .customized(
                                    (name, yaml) -> LectureSteps.withCallbacks(name, yaml, yaml)),
                    LectureLabTest::adopt);

    private static String systemIdentifier;

    /** Node 1 has a server's data before the first daemon starts; the others have nothing. */
    private static void adopt(Lab lab) throws Exception {
        lab.startStoreOnly();
        LectureSteps.takeNotes(lab);
        ExistingData.make(lab, "node1");
        systemIdentifier = ExistingData.systemIdentifier(lab, "node1");
        lab.startDaemon(lab.member("node1"));
        lab.await("node1 leading", Course.PATIENCE, p -> p.leader().isPresent());
        lab.startDaemon(lab.member("node2"));
        lab.startDaemon(lab.member("node3"));
    }

    @Override
    public Course course() {
        return COURSE;
    }

    @Override
    public String systemIdentifier() {
        return systemIdentifier;
    }
}
