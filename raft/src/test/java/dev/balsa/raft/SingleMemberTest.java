package dev.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** A cluster of one: everything is decided at once, and nothing before it is on the disk. */
class SingleMemberTest {

  private static final byte[] DATA = "x".getBytes(StandardCharsets.UTF_8);

  private static RaftCore restart(RestoredState restored) {
    return new RaftCore(RaftConfig.of(1), new SplittableRandom(1), restored);
  }

  @Test
  void aRestartResumesAtTheAppliedIndex() {
    List<Entry> log =
        List.of(new Entry(1, 1, EntryType.NORMAL, null), new Entry(1, 2, EntryType.NORMAL, DATA));
    RaftCore core =
        restart(
            new RestoredState(
                new HardState(1, 1, 2), SnapshotMetadata.EMPTY, Members.ofVoters(1L), log, 1));
    assertEquals(log.subList(1, 2), core.ready().committed());
    core.campaign();
    Ready ready = core.ready();
    assertEquals(2, core.term());
    assertEquals(3, ready.persistIndex());
  }

  @Test
  void theFirstMembersMayComeAsEntriesOfTheLog() {
    List<Entry> log = List.of(new Entry(1, 1, EntryType.CONF_CHANGE, DATA));
    RaftCore core =
        restart(new RestoredState(new HardState(1, 0, 1), SnapshotMetadata.EMPTY, log, 0));
    core.campaign();
    assertEquals(RaftRole.FOLLOWER, core.role());
    assertEquals(log, core.ready().committed());
    core.applyConfChange(ConfChange.of(ConfChangeType.ADD_NODE, 1));
    core.applied(1);
    core.campaign();
    assertEquals(RaftRole.LEADER, core.role());
  }
}
