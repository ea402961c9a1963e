package io.matriarch.dcs.raft;

import io.matriarch.dcs.raft.machine.ClockBacklog;
import io.matriarch.dcs.raft.machine.Machine;
import io.matriarch.dcs.raft.machine.Poll;
import io.matriarch.dcs.raft.machine.ReplyCodec;
import io.matriarch.dcs.raft.machine.Request;
import io.matriarch.dcs.raft.machine.RequestCodec;
import io.matriarch.dcs.raft.machine.SnapshotCodec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.StateMachineException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageDirectory;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.util.LifeCycle;

/** Lets the library drive a {@link Machine}. Called by the library's own threads. */
final class RatisMachine extends BaseStateMachine {
    /** Told by the library's threads; never blocks. */
    interface Events {
        /** This member leads and has applied all entries of the leaders before. */
        void leads(RatisMachine machine);

        /** Another member leads, or nobody. */
        void follows();

        /** This member has applied a change that clients watch for. */
        void watchedKeyChanged();

        /** The log cannot be written any more. */
        void broken(Throwable cause);
    }

    /** Why a leader rejects a lease until it has restarted the replicated clock. */
    static final String NOT_COMMITTING = "the Raft leader has not committed an entry recently";

    private final SnapshotFiles snapshots = new SnapshotFiles();
    private final Watchers watchers = new Watchers();
    private final FlushTimes flushes = new FlushTimes();
    private final ClockBacklog backlog = new ClockBacklog(System::nanoTime);
    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private final Events events;
    private Machine machine = new Machine();
    private volatile LogDirectory logDirectory;

    RatisMachine(Events events) {
        this.events = events;
    }

    static RatisMachine of(RaftServer.Division member) {
        return (RatisMachine) member.getStateMachine();
    }

    @Override
    public void initialize(RaftServer server, RaftGroupId group, RaftStorage raftStorage)
            throws IOException {
        getLifeCycle()
                .startAndTransition(
                        () -> {
                            super.initialize(server, group, raftStorage);
                            snapshots.open(raftStorage).ifPresent(this::restore);
                            syncAtStart(raftStorage.getStorageDir());
                        });
    }

    /** Ratis may just have created these directories. */
    private void syncAtStart(RaftStorageDirectory storage) throws IOException {
        logDirectory = new LogDirectory(storage.getCurrentDir().toPath());
        logDirectory.syncWithFiles();
        SnapshotFiles.force(storage.getRoot().toPath());
        SnapshotFiles.force(storage.getRoot().toPath().getParent());
    }

    /** Makes the last write of {@code raft-meta} durable, or throws and stops the member. */
    void syncVote() {
        try {
            logDirectory.syncVote();
        } catch (IOException e) {
            throw reported(e);
        }
    }

    FlushTimes flushes() {
        return flushes;
    }

    ClockBacklog backlog() {
        return backlog;
    }

    /** See {@link Machine#untilExpiry}. */
    synchronized long untilExpiry() {
        return machine.untilExpiry();
    }

    /** See {@link Machine#keysOf}. */
    synchronized Map<String, String> keysOf(String path) {
        return machine.keysOf(path);
    }

    /** See {@link Machine#memberKeys}. */
    synchronized Map<String, String> memberKeys() {
        return machine.memberKeys();
    }

    Watchers watchers() {
        return watchers;
    }

    LogDirectory logDirectory() {
        return logDirectory;
    }

    private UncheckedIOException reported(IOException failure) {
        events.broken(failure);
        return new UncheckedIOException(failure);
    }

    /** Ratis waits for this before it acknowledges entries, which may be in a new segment. */
    @Override
    public CompletableFuture<Void> flush(long index) {
        flushes.started(index);
        try {
            logDirectory.syncIfChanged();
            return CompletableFuture.completedFuture(null);
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Ratis calls this before it replaces the member's snapshots with a received one. */
    @Override
    public void pause() {
        try {
            snapshots.syncReceived();
        } catch (IOException e) {
            throw reported(e);
        }
        getLifeCycle().transition(LifeCycle.State.PAUSING);
        getLifeCycle().transition(LifeCycle.State.PAUSED);
    }

    @Override
    public void reinitialize() throws IOException {
        snapshots.syncInstalled();
        snapshots.load().ifPresent(this::restore);
        if (getLifeCycleState() == LifeCycle.State.PAUSED) {
            getLifeCycle().transition(LifeCycle.State.STARTING);
            getLifeCycle().transition(LifeCycle.State.RUNNING);
        }
    }

    private synchronized void restore(SnapshotFiles.Saved saved) {
        machine = saved.machine();
        backlog.receivedSnapshot();
        setLastAppliedTermIndex(saved.last());
        watchers.restart(saved.last().getIndex(), machine.now());
    }

    /** What no member could apply must not come into the log, or it would end them all. */
    @Override
    public TransactionContext startTransaction(RaftClientRequest request) throws IOException {
        Request decoded;
        try {
            decoded = RequestCodec.decode(request.getMessage().getContent().toByteArray());
        } catch (IllegalArgumentException e) {
            return super.startTransaction(request)
                    .setException(new IOException("invalid embedded Raft request", e));
        }
        Request entry = backlog.withBacklog(decoded);
        // Ratis does not return the write permit of a request that is rejected later than this.
        if (backlog.mustWait(entry)) {
            return super.startTransaction(request).setException(new IOException(NOT_COMMITTING));
        }
        return TransactionContext.newBuilder()
                .setStateMachine(this)
                .setClientRequest(request)
                .setLogData(UnsafeByteOperations.unsafeWrap(RequestCodec.encode(entry)))
                .setStateMachineContext(entry)
                .build();
    }

    /** Ratis calls this when a follower appends the entry, or else before it applies the entry. */
    @Override
    public TransactionContext startTransaction(LogEntryProto entry, RaftPeerRole role) {
        backlog.received(entry.getTerm(), request(entry));
        return super.startTransaction(entry, role);
    }

    /** Ratis calls this on the leader, in the order of the log. */
    @Override
    public TransactionContext preAppendTransaction(TransactionContext context) throws IOException {
        if (!backlog.admit((Request) context.getStateMachineContext())) {
            boolean stepDown = false;
            throw new StateMachineException(NOT_COMMITTING, stepDown);
        }
        return context;
    }

    @Override
    public synchronized CompletableFuture<Message> applyTransaction(TransactionContext context) {
        LogEntryProto entry = context.getLogEntry();
        long index = entry.getIndex();
        backlog.committed();
        Machine.Applied applied = machine.apply(index, request(entry));
        updateLastAppliedTermIndex(entry.getTerm(), index);
        if (watchers.applied(index, machine.now(), applied.changes())) {
            events.watchedKeyChanged();
        }
        return CompletableFuture.completedFuture(message(ReplyCodec.encode(applied.reply())));
    }

    /** A copy of the state with all entries of the log, including those that are not committed. */
    synchronized Machine stateAtEndOf(RaftLog log) throws IOException {
        Machine copy = SnapshotCodec.decode(SnapshotCodec.encode(machine));
        long end = log.getNextIndex();
        for (long index = getLastAppliedTermIndex().getIndex() + 1; index < end; index++) {
            LogEntryProto entry = log.get(index);
            if (entry == null) {
                throw new IOException("entry " + index + " has just been removed");
            }
            if (entry.hasStateMachineLogEntry()) {
                copy.apply(index, request(entry));
            }
        }
        return copy;
    }

    private static Request request(LogEntryProto entry) {
        return RequestCodec.decode(entry.getStateMachineLogEntry().getLogData().toByteArray());
    }

    private static Message message(byte[] bytes) {
        ByteString content = UnsafeByteOperations.unsafeWrap(bytes);
        return Message.valueOf(content);
    }

    /** A listener's question: the only thing that is answered from this member's memory. */
    @Override
    public CompletableFuture<Message> query(Message question) {
        return watchers.poll(Poll.decode(question.getContent().toByteArray()))
                .thenApply(news -> message(news.encode()));
    }

    /** One that fails is tried again; for anything but this exception the library would end. */
    @Override
    public synchronized long takeSnapshot() throws IOException {
        TermIndex last = getLastAppliedTermIndex();
        try {
            snapshots.save(last, SnapshotCodec.encode(machine));
        } catch (RuntimeException e) {
            throw new IOException("could not write a Raft snapshot", e);
        }
        return last.getIndex();
    }

    @Override
    public SnapshotInfo getLatestSnapshot() {
        return snapshots.latest().orElse(null);
    }

    @Override
    public StateMachineStorage getStateMachineStorage() {
        return snapshots.storage();
    }

    /** Ratis calls this after the snapshot that it takes when the member stops. */
    @Override
    public void close() {
        closed.complete(null);
    }

    CompletableFuture<Void> closed() {
        return closed;
    }

    @Override
    public void notifyLeaderReady() {
        backlog.committed();
        events.leads(this);
    }

    @Override
    public void notifyNotLeader(Collection<TransactionContext> pending) {
        events.follows();
    }

    @Override
    public void notifyLeaderChanged(RaftGroupMemberId self, RaftPeerId leader) {
        boolean elected = self.getPeerId().equals(leader);
        backlog.endReign();
        // A new leader has not sent an entry yet, and a follower has not acknowledged one.
        syncVote();
        if (!elected) {
            events.follows();
        }
    }

    @Override
    public void notifyLogFailed(Throwable cause, LogEntryProto entry) {
        events.broken(cause);
    }
}
