package io.matriarch.daemon.wiring;

import io.matriarch.engine.port.MemberControl;
import io.matriarch.engine.procedure.Directive;
import io.matriarch.engine.procedure.StepResult;
import io.matriarch.engine.restore.RestoreState;
import io.matriarch.engine.restore.RestoreStep;
import io.matriarch.engine.restore.RestoreTask;
import io.matriarch.postgres.restore.MemberRestore;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs one step of a restore on PostgreSQL and on the poolers. */
record RestoreStepExecutor(MemberRestore restore, MemberControl member) implements MemberSteps {
    private static final Logger LOG = LoggerFactory.getLogger(RestoreStepExecutor.class);

    @Override
    public StepResult run(Directive.Run run, List<String> warnings) {
        RestoreTask task = (RestoreTask) run;
        RestoreStep step = task.kind();
        try {
            LOG.info("began step \"{}\" of the restore", step.text());
            if (step == RestoreStep.STOP
                    && restore.state().orElseThrow().primary()
                    && serverRuns()) {
                pausePoolers(warnings);
            } else if (step == RestoreStep.RESUME_POOLERS) {
                // The daemons also resume them when maintenance mode ends, so an error stops
                // nothing.
                warnings.addAll(MemberSteps.poolerErrors(member.poolers().release(), warnings));
            }
            restore.run(task, warnings);
            return StepResult.DONE;
        } catch (IOException | SQLException e) {
            LOG.error("could not run step \"{}\" of the restore: {}", step.text(), ErrorText.of(e));
            return StepResult.failed(ErrorText.of(e), false);
        } finally {
            member.wake();
        }
    }

    /** The open transactions are part of what the cutover gives up, so they do not prevent it. */
    private void pausePoolers(List<String> warnings) {
        warnings.addAll(MemberSteps.poolerErrors(member.poolers().hold(), warnings));
    }

    @Override
    public void cancel() {
        restore.cancel();
    }

    @Override
    public Map<String, Object> state() throws IOException {
        return restore.state().map(RestoreState::toJson).orElse(Map.of());
    }

    @Override
    public long activity() {
        return restore.activity();
    }

    @Override
    public boolean serverRuns() {
        return restore.serverRuns();
    }
}
