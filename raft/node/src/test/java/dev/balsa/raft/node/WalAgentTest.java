package dev.balsa.raft.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.raft.Entry;
import dev.balsa.raft.EntryType;
import dev.balsa.raft.HardState;
import dev.balsa.raft.Members;
import dev.balsa.raft.SnapshotMetadata;
import dev.balsa.wal.Recovered;
import dev.balsa.wal.Wal;
import dev.balsa.wal.WalConfig;
import dev.balsa.wal.disk.MemoryDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Test;

class WalAgentTest {

  private static final Path WAL = Path.of("/wal");
  private static final int KEPT = 3;
  private static final WalConfig SMALL =
      WalConfig.DEFAULT.withSegmentBytes(10_000).withAllocateAheadBytes(0).withMaxSegments(KEPT);

  private final MemoryDisk disk = MemoryDisk.crashable();
  private final TestEnvironment environment = new TestEnvironment();
  private long index;

  private WalAgent.Batch entryOf(int bytes) {
    Entry entry = new Entry(1, ++index, EntryType.NORMAL, new byte[bytes]);
    return new WalAgent.Batch(
        new HardState(1, 1, index), List.of(entry), true, List.of(), null, null);
  }

  private int writeAndCountSegments(WalAgent agent, WalAgent.Batch batch) throws IOException {
    agent.write(batch, false);
    agent.write();
    agent.takeFinished();
    return segments();
  }

  private int segments() throws IOException {
    return (int) disk.list(WAL).stream().filter(name -> name.endsWith(".wal")).count();
  }

  private WalAgent agentOf(Wal wal) {
    return new WalAgent(
        wal,
        environment,
        () -> {},
        failure -> {
          throw new AssertionError(failure);
        });
  }

  private int writeSlowlyAndCountSegments(WalAgent agent) throws IOException {
    agent.write(entryOf(4_000), false);
    environment.nowNanos += 4_000_000_000L;
    agent.write();
    agent.takeFinished();
    return segments();
  }

  @Test
  void aSlowDiskGetsNoZerosAndNoNewSegmentUntilItIsFastAgain() throws IOException {
    WalAgent agent =
        agentOf(Wal.create(disk, WAL, SMALL.withAllocateAheadBytes(10_000), new byte[0]));
    for (int batch = 0; batch < 3; batch++) {
      assertEquals(1, writeSlowlyAndCountSegments(agent));
      assertEquals(0, agent.prepare());
    }
    assertEquals(1, writeAndCountSegments(agent, entryOf(10)));
    assertEquals(2, writeAndCountSegments(agent, entryOf(10)));
    assertEquals(1, agent.prepare());
    agent.closeLog();
  }

  @Test
  void aSegmentOnASlowDiskEndsAtTwiceItsLength() throws IOException {
    WalAgent agent = agentOf(Wal.create(disk, WAL, SMALL, new byte[0]));
    for (int batch = 0; batch < 4; batch++) {
      assertEquals(1, writeSlowlyAndCountSegments(agent));
    }
    assertEquals(2, writeSlowlyAndCountSegments(agent));
    agent.closeLog();
  }

  @Test
  void aSegmentGoesOnIfTheSyncThatEndsItIsSlowAndACrashKeepsItsEntries() throws IOException {
    Wal wal = Wal.create(disk, WAL, SMALL, new byte[0]);
    Iterator<Boolean> slow = List.of(false, true, true).iterator();
    wal.saveSyncsWhile(slow::next);
    for (int bytes : List.of(11_000, 1_000)) {
      WalAgent.Batch batch = entryOf(bytes);
      wal.append(batch.hardState(), batch.entries(), true);
      Recovered crashed = Wal.openPreallocated(disk.crashed(), WAL, SMALL);
      crashed.wal().close();
      assertEquals(index, crashed.entries().size());
      assertEquals(1, segments());
    }
    wal.close();
  }

  @Test
  void segmentsThatAMarkMakesUnnecessaryAreDeletedOneByOneAsTheLogGrows() throws IOException {
    Wal wal = Wal.create(disk, WAL, SMALL, new byte[0]);
    WalAgent agent = agentOf(wal);
    int segments = 0;
    while (segments < 20) {
      segments = writeAndCountSegments(agent, entryOf(4_000));
    }
    SnapshotMetadata mark = new SnapshotMetadata(index, 1, Members.ofVoters(1L));
    int now = writeAndCountSegments(agent, WalAgent.Batch.of(mark, null));
    assertTrue(now >= segments - 1, "a burst of deletions makes syncs wait");
    int steps = 0;
    while (now > KEPT + 1) {
      int before = now;
      now = writeAndCountSegments(agent, entryOf(4_000));
      assertTrue(now >= before - 1, "a burst of deletions makes syncs wait");
      assertTrue(++steps < 200, "the log keeps too much");
      if (steps % 10 == 0) {
        mark = new SnapshotMetadata(index, 1, Members.ofVoters(1L));
        now = writeAndCountSegments(agent, WalAgent.Batch.of(mark, null));
      }
    }
    assertEquals(KEPT + 1, now);
    agent.closeLog();
  }
}
