package dev.balsa.wal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.raft.Members;
import dev.balsa.raft.RaftConfig;
import dev.balsa.raft.RaftCore;
import dev.balsa.raft.Ready;
import dev.balsa.raft.RestoredState;
import dev.balsa.wal.disk.MemoryDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** A new log for a core that starts from {@link RestoredState#firstStart}. */
class FirstStartTest {

  private static final Path LOG = Path.of("/wal");
  private static final RestoredState FIRST = RestoredState.firstStart(Members.ofVoters(1L));

  private final MemoryDisk disk = MemoryDisk.crashable();

  private static Ready firstElection() {
    RaftCore core = new RaftCore(RaftConfig.of(1), new SplittableRandom(1), FIRST);
    core.campaign();
    return core.ready();
  }

  @Test
  void takesTheFirstEntriesOfTheCore() throws IOException {
    Ready ready = firstElection();
    try (Wal wal = Wal.create(disk, LOG, WalConfig.DEFAULT, new byte[0], FIRST)) {
      wal.append(ready.hardState(), ready.entries(), true);
    }
    Recovered again = Wal.open(disk, LOG, WalConfig.DEFAULT);
    again.wal().close();
    assertEquals(FIRST.snapshot(), again.snapshot());
    assertEquals(2, again.entries().get(0).index());
  }

  @Test
  void hasTheMembersAfterACrashRightAfterItsCreation() throws IOException {
    Wal wal = Wal.create(disk, LOG, WalConfig.DEFAULT, new byte[0], FIRST);
    MemoryDisk crashed = disk.crashed();
    Recovered again = Wal.open(crashed, LOG, WalConfig.DEFAULT);
    again.wal().close();
    assertEquals(FIRST, new RestoredState(again.hardState(), again.snapshot(), again.entries(), 1));
    wal.close();
  }

  @Test
  void anEmptyLogSaysHowToCreateOneThatFits() throws IOException {
    Ready ready = firstElection();
    try (Wal wal = Wal.create(disk, LOG, WalConfig.DEFAULT, new byte[0])) {
      String message =
          assertThrows(
                  IllegalArgumentException.class,
                  () -> wal.append(ready.hardState(), ready.entries(), true))
              .getMessage();
      assertTrue(message.contains("pass the core's RestoredState to Wal.create"), message);
    }
  }
}
