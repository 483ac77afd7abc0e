package dev.balsa.server.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.raft.ConfChangeType;
import dev.balsa.raft.Entry;
import dev.balsa.raft.EntryType;
import dev.balsa.raft.HardState;
import dev.balsa.raft.SnapshotMetadata;
import dev.balsa.server.state.apply.ClusterSnapshot;
import dev.balsa.server.state.apply.ConfChangeCodec;
import dev.balsa.server.state.apply.FirstEntries;
import dev.balsa.server.state.apply.MemberInfo;
import dev.balsa.server.state.apply.RevisionRaise;
import dev.balsa.wal.Recovered;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Member 1 of three is forced to run alone; its log ends with a removal and a write. */
class NewClusterTest {

  private static final List<MemberInfo> FOUNDERS =
      LongStream.of(1, 2, 3)
          .mapToObj(
              id -> new MemberInfo(id, "", List.of("http://m" + id + ":2380"), List.of(), false))
          .toList();

  private static final Entry WRITE = new Entry(2, 5, EntryType.NORMAL, new byte[0]);

  @Test
  void writesAfterAMembershipChangeAreKeptAlthoughTheCommitIndexLags() throws IOException {
    NewCluster alone = afterTheRemovalOf(3);
    assertEquals(WRITE, alone.entries().get(4));
    assertEquals(List.of(2L), removedBy(alone));
  }

  @Test
  void theSurvivorsOwnRemovalIsDroppedUnlessItIsKnownToBeCommitted() throws IOException {
    NewCluster alone = afterTheRemovalOf(1);
    assertEquals(4, alone.appended().get(0).index());
    assertEquals(List.of(2L, 3L), removedBy(alone));
  }

  private static NewCluster afterTheRemovalOf(long id) throws IOException {
    byte[] removal =
        ConfChangeCodec.encode(
            new ConfChangeCodec.Decoded(0, ConfChangeType.REMOVE_NODE, id, new byte[0]));
    List<Entry> log = new ArrayList<>(FirstEntries.of(FOUNDERS));
    log.add(new Entry(2, 4, EntryType.CONF_CHANGE, removal));
    log.add(WRITE);
    Recovered recovered =
        new Recovered(
            null, new byte[0], new HardState(2, 0, 3), SnapshotMetadata.EMPTY, log, List.of());
    ClusterSnapshot facts = new ClusterSnapshot(FOUNDERS, List.of(), List.of(), null);
    return NewCluster.of(1, FOUNDERS.get(0).peerUrls(), 3, 1, facts, recovered, 0);
  }

  private static List<Long> removedBy(NewCluster alone) throws IOException {
    assertTrue(RevisionRaise.isCommand(alone.entries().get(alone.entries().size() - 1).data()));
    List<Long> ids = new ArrayList<>();
    for (Entry entry : alone.appended().subList(0, alone.appended().size() - 1)) {
      ids.add(ConfChangeCodec.decode(entry.data()).memberId());
    }
    return ids;
  }
}
