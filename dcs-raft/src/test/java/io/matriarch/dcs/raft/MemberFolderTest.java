package io.matriarch.dcs.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Who does not know how it voted, or what it confirmed, begins anew or not at all. */
class MemberFolderTest {
    @TempDir private Path folder;
    private Path data;

    @BeforeEach
    void begin() throws IOException {
        data = folder.resolve(Group.ID.getUuid().toString());
        Files.createDirectories(data.resolve("current"));
        Files.createDirectories(data.resolve("sm"));
    }

    private Path write(String file) throws IOException {
        return Files.writeString(data.resolve(file), "something");
    }

    @Test
    void aLogAndAVoteAreAMember() throws IOException {
        Path vote = write("current/raft-meta");
        Path log = write("current/log_inprogress_0");
        assertThat(MemberFolder.prepare(folder)).isTrue();
        assertThat(vote).exists();
        assertThat(log).exists();
    }

    @Test
    void aSnapshotAndAVoteAreAMember() throws IOException {
        write("current/raft-meta");
        write("sm/snapshot.1_8192");
        assertThat(MemberFolder.prepare(folder)).isTrue();
    }

    @Test
    void emptyFoldersAreNone() throws IOException {
        assertThat(MemberFolder.prepare(folder)).isFalse();
        assertThat(data).doesNotExist();
        assertThat(MemberFolder.prepare(folder)).isFalse();
    }

    @Test
    void aVoteWithoutALogIsNone() throws IOException {
        write("current/raft-meta");
        write("current/raft-meta.conf");
        assertThat(MemberFolder.prepare(folder)).isFalse();
        assertThat(data).doesNotExist();
    }

    @Test
    void theDataOfAGroupThatWasLeftIsSetAside() throws IOException {
        write("current/raft-meta");
        write("current/log_inprogress_0");
        MemberFolder.leave(folder);
        assertThat(MemberFolder.hasData(folder)).isFalse();
        assertThat(MemberFolder.prepare(folder)).isFalse();
        assertThat(data).doesNotExist();
        assertThat(folder.resolve("former-group/current/log_inprogress_0")).exists();
        assertThat(MemberFolder.hasLeft(folder)).isTrue();
    }

    @Test
    void onlyAMemberWithDataHasLeftAGroupWhenItSwitchesToANewerOne() throws IOException {
        GroupIdentity newer = GroupIdentity.ORIGINAL.successor(Instant.EPOCH);
        Path empty = Files.createDirectory(folder.resolve("empty"));
        MemberFolder.switchTo(empty, newer);
        assertThat(MemberFolder.hasLeft(empty)).isFalse();

        write("current/raft-meta");
        write("current/log_inprogress_0");
        assertThat(MemberFolder.group(folder)).isEqualTo(GroupIdentity.ORIGINAL);
        MemberFolder.switchTo(folder, newer);
        assertThat(MemberFolder.group(folder)).isEqualTo(newer);
        assertThat(MemberFolder.hasLeft(folder)).isTrue();
        assertThat(data).doesNotExist();
    }

    @Test
    void aRecoveryReplacesTheOldGroupOnlyWhenItIsComplete() throws IOException {
        write("current/raft-meta");
        Path log = write("current/log_inprogress_0");
        GroupIdentity newer = GroupIdentity.ORIGINAL.successor(Instant.EPOCH);
        Path moved = folder.resolve(newer.toString());

        // A crash has left the new group in its place, before the directory was assigned to it.
        Files.move(stage(newer), moved);
        assertThat(MemberFolder.prepare(folder)).isTrue();
        assertThat(log).exists();
        assertThat(moved).doesNotExist();

        stage(newer);
        MemberFolder.adoptStaged(folder, newer);
        assertThat(MemberFolder.prepare(folder)).isTrue();
        assertThat(MemberFolder.group(folder)).isEqualTo(newer);
        assertThat(data).doesNotExist();
    }

    private Path stage(GroupIdentity group) throws IOException {
        Path staged = MemberFolder.emptyStage(folder).resolve(group.toString());
        Path current = Files.createDirectories(staged.resolve("current"));
        Files.createFile(current.resolve("raft-meta"));
        Files.createFile(current.resolve("log_inprogress_0"));
        return staged;
    }

    @Test
    void oneThatWasNotAddedYetIsNone() throws IOException {
        write("current/raft-meta");
        write("current/log_inprogress_0");
        Files.writeString(MemberFolder.unfinished(folder), "");
        assertThat(MemberFolder.prepare(folder)).isFalse();
        assertThat(data).doesNotExist();
        assertThat(MemberFolder.unfinished(folder)).doesNotExist();
    }
}
