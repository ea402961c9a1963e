package io.matriarch.endtoend;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** Three hosts with the packages, and a generated directory that was not applied yet. */
abstract class ApplyFixture {
    @TempDir private static Path root;
    @TempDir private Path directory;
    SshHosts hosts;
    Chores chores;

    @BeforeAll
    static void installPackages() throws Exception {
        SshHosts.createRoot(root, "");
    }

    @BeforeEach
    void generate() throws Exception {
        hosts = new SshHosts(directory, root);
        hosts.boot(3);
        hosts.admin(SshHosts.installation().get(2));
    }

    @AfterEach
    void stopHosts() throws IOException {
        hosts.close();
    }
}
