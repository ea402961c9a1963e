package io.matriarch.daemon.wiring;

import io.matriarch.engine.codec.UpgradeCodec;
import io.matriarch.engine.model.UpgradeState;
import io.matriarch.engine.model.UpgradeStep;
import io.matriarch.engine.port.MemberControl;
import io.matriarch.engine.port.PoolerControl;
import io.matriarch.engine.procedure.Directive;
import io.matriarch.engine.procedure.StepResult;
import io.matriarch.engine.upgrade.UpgradeTask;
import io.matriarch.postgres.upgrade.MemberUpgrade;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs one step of a major upgrade on PostgreSQL and on the poolers. */
record UpgradeStepExecutor(MemberUpgrade upgrade, MemberControl member) implements MemberSteps {
    private static final Logger LOG = LoggerFactory.getLogger(UpgradeStepExecutor.class);

    @Override
    public StepResult run(Directive.Run run, List<String> warnings) {
        UpgradeTask task = (UpgradeTask) run;
        UpgradeStep step = task.kind();
        try {
            LOG.info("began step \"{}\" of the major upgrade", step.text());
            dispatch(task, warnings);
            upgrade.completed(step);
            return StepResult.DONE;
        } catch (IOException | SQLException e) {
            LOG.error(
                    "could not run step \"{}\" of the major upgrade: {}",
                    step.text(),
                    ErrorText.of(e));
            return StepResult.failed(ErrorText.of(e), e instanceof MemberUpgrade.NothingCommitted);
        } finally {
            member.wake();
        }
    }

    private void dispatch(UpgradeTask task, List<String> warnings)
            throws IOException, SQLException {
        String id = task.id();
        PoolerControl poolers = member.poolers();
        switch (task.kind()) {
            case PREPARE -> upgrade.prepare(task.plan().orElseThrow());
            case PAUSE_POOLERS -> pausePoolers(warnings);
            case STOP_LEADER -> upgrade.stopLeader(id);
            case STOP_STANDBY -> upgrade.stopStandby(id, task.checkpoint().orElseThrow());
            case CONVERT -> upgrade.convert(id);
            case START -> upgrade.start(id);
            // The daemons also resume them when maintenance mode ends, so an error stops nothing.
            case RESUME_POOLERS ->
                    warnings.addAll(MemberSteps.poolerErrors(poolers.release(), warnings));
            case LINK -> {
                upgrade.link(id, task.leaderIsGone());
                upgrade.state()
                        .flatMap(UpgradeState::cloneReason)
                        .ifPresent(
                                reason ->
                                        warnings.add(
                                                member.report().name()
                                                        + " needs a new base backup because "
                                                        + reason
                                                        + "; it cannot be used for a rollback"));
            }
            case RELEASE -> upgrade.release(id);
            case VERIFY -> {
                warnings.addAll(MemberSteps.poolerErrors(poolers.reconnect(), warnings));
                upgrade.verify(id);
            }
            case ANALYZE -> analyze(id, warnings);
            case FINISH -> upgrade.finish(id);
            case TRY_OLD_VERSION -> upgrade.tryOldVersion(id);
            case REVERT -> upgrade.revert(id, task.discardWrites());
            case RESTORE -> upgrade.restore(id);
            case GIVE_UP_ROLLBACK -> upgrade.giveUpRollback(id);
            case REJOIN -> {
                warnings.addAll(MemberSteps.poolerErrors(poolers.reconnect(), warnings));
                upgrade.rejoin(id);
            }
        }
    }

    private void pausePoolers(List<String> warnings) throws IOException {
        List<String> errors = MemberSteps.poolerErrors(member.poolers().hold(), warnings);
        if (!errors.isEmpty()) {
            throw new IOException(String.join("; ", errors));
        }
    }

    /** The new version is in service, so a failure only needs the operator's attention. */
    private void analyze(String id, List<String> warnings) throws IOException, SQLException {
        try {
            upgrade.analyze(id);
        } catch (IOException | SQLException e) {
            if (Thread.currentThread().isInterrupted()) {
                throw e;
            }
            warnings.add(
                    "could not collect statistics: "
                            + ErrorText.of(e)
                            + "; run vacuumdb --all --analyze-in-stages yourself");
        }
    }

    @Override
    public void cancel() {
        upgrade.cancel();
    }

    @Override
    public Map<String, Object> state() throws IOException {
        return UpgradeCodec.write(upgrade.state());
    }

    @Override
    public long activity() {
        return upgrade.activity();
    }

    @Override
    public boolean serverRuns() {
        return upgrade.serverRuns();
    }
}
