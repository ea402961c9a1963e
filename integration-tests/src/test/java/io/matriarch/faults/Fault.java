package io.matriarch.faults;

import io.matriarch.lab.Lab;
import io.matriarch.lab.LabException;
import io.matriarch.lab.LabMember;
import io.matriarch.lab.Signals;
import java.time.Duration;
import java.util.List;
import java.util.Random;

/** What can happen to a member or to the store, and what its surroundings do about it later. */
enum Fault {
    POSTMASTER_KILLED {
        @Override
        void strike(Lab lab, LabMember victim) throws LabException {
            Signals.kill(lab.postmaster(victim));
        }
    },
    /** The server goes on without its daemon, as after a crash of the Java machine. */
    DAEMON_KILLED {
        @Override
        void strike(Lab lab, LabMember victim) throws LabException {
            Signals.kill(lab.daemon(victim.name()).pid());
        }

        @Override
        Duration lasts(Random random, Duration ttl) {
            return serviceManager(random);
        }

        @Override
        void end(Lab lab, LabMember victim) throws LabException {
            lab.startDaemon(victim);
        }
    },
    BOTH_KILLED {
        @Override
        void strike(Lab lab, LabMember victim) throws LabException {
            Signals.kill(lab.daemon(victim.name()).pid());
            Signals.kill(lab.postmaster(victim));
        }

        @Override
        Duration lasts(Random random, Duration ttl) {
            return serviceManager(random);
        }

        @Override
        void end(Lab lab, LabMember victim) throws LabException {
            lab.startDaemon(victim);
        }
    },
    /** Nobody reaches the store, and it does not refuse either. */
    STORE_FROZEN {
        @Override
        void strike(Lab lab, LabMember victim) throws LabException {
            for (Process server : lab.storeServers()) {
                Signals.freeze(server.pid());
            }
        }

        @Override
        Duration lasts(Random random, Duration ttl) {
            return aroundTheTtl(random, ttl);
        }

        @Override
        void end(Lab lab, LabMember victim) throws LabException {
            for (Process server : lab.storeServers()) {
                Signals.thaw(server.pid());
            }
        }
    },
    MEMBER_CUT_OFF {
        @Override
        void strike(Lab lab, LabMember victim) {
            victim.cutOff();
        }

        @Override
        Duration lasts(Random random, Duration ttl) {
            return aroundTheTtl(random, ttl);
        }

        @Override
        void end(Lab lab, LabMember victim) {
            victim.reconnect();
        }
    },
    /** Lasts long enough for another member to take over from a leader. */
    CUT_OFF_PAST_THE_LEASE {
        @Override
        void strike(Lab lab, LabMember victim) {
            victim.cutOff();
        }

        @Override
        Duration lasts(Random random, Duration ttl) {
            return ttl.plus(ttl.dividedBy(2));
        }

        @Override
        void end(Lab lab, LabMember victim) {
            victim.reconnect();
        }
    },
    /** The machine stands still and is started again when somebody else leads. */
    NODE_LOST {
        @Override
        void strike(Lab lab, LabMember victim) throws LabException {
            lab.loseNode(victim.name());
        }

        @Override
        Duration lasts(Random random, Duration ttl) {
            return ttl.plusMillis(2000 + random.nextInt(2000));
        }

        @Override
        void end(Lab lab, LabMember victim) throws LabException {
            lab.startDaemon(victim);
        }
    },
    /** Likewise, and its disk is empty then. */
    DATA_LOST {
        @Override
        void strike(Lab lab, LabMember victim) throws LabException, InterruptedException {
            NODE_LOST.strike(lab, victim);
        }

        @Override
        Duration lasts(Random random, Duration ttl) {
            return NODE_LOST.lasts(random, ttl);
        }

        @Override
        void end(Lab lab, LabMember victim) throws LabException, InterruptedException {
            String data = lab.directory().resolve(victim.name()).toString();
            int code = lab.startBeside(List.of("rm", "-r", data), "removed.log").waitFor();
            if (code != 0) {
                throw new LabException("cannot remove " + data + "; see removed.log");
            }
            NODE_LOST.end(lab, victim);
        }
    },
    /** An operator asks for it: the victim hands over if it leads, and else takes over. */
    SWITCHOVER {
        @Override
        void strike(Lab lab, LabMember victim) throws LabException, InterruptedException {
            String leader =
                    lab.await("a leader", SOON, p -> p.leader().isPresent()).leader().orElseThrow();
            LabMember candidate =
                    victim.name().equals(leader) ? StoreEvent.others(lab, leader).get(0) : victim;
            lab.rest().switchover(lab.member(leader), leader, candidate.name());
        }
    };

    /** What befalls a member or the store without a hand of ours. */
    static final List<Fault> SUDDEN =
            List.of(POSTMASTER_KILLED, DAEMON_KILLED, BOTH_KILLED, STORE_FROZEN, MEMBER_CUT_OFF);

    private static final Duration SOON = Duration.ofSeconds(20);

    abstract void strike(Lab lab, LabMember victim) throws LabException, InterruptedException;

    /** How long it lasts; nothing = it is over when it has struck. */
    Duration lasts(Random random, Duration ttl) {
        return Duration.ZERO;
    }

    /** What the surroundings do in the end: no hand helps beyond this. */
    void end(Lab lab, LabMember victim) throws LabException, InterruptedException {}

    /** A service manager starts again what ended, after a few seconds. */
    private static Duration serviceManager(Random random) {
        return Duration.ofMillis(2000 + random.nextInt(4000));
    }

    /** Once shorter, once longer than the leader key lives. */
    private static Duration aroundTheTtl(Random random, Duration ttl) {
        return ttl.dividedBy(2).plusMillis(random.nextInt(Math.toIntExact(ttl.toMillis())));
    }
}
