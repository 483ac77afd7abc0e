package dev.balsa.jepsen.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.logging.LogManager;
import org.junit.jupiter.api.Test;

/** Seeds in which files vanish much more often than in those of the simulator's own choice. */
class LostFilesSimulationTest {
  private static final int SEEDS =
      Integer.getInteger("sim.seeds", Boolean.getBoolean("test.all.variants") ? 20 : 2);

  @Test
  void noMemberGoesOnWithoutEntriesThatItHasAcknowledged() {
    LogManager.getLogManager().reset(); // members' log output would hide the findings
    List<String> broken = new ArrayList<>();
    long lost = 0;
    for (long seed = 1; seed <= SEEDS; seed++) {
      SimSettings settings =
          new SimSettings(seed, EnumSet.of(Fault.LOST_FILE, Fault.POWER), 1_000, 0);
      SeedResult result =
          new SeedRun(seed, settings, new InjectionPoints(), TraceFilter.NOTHING).run();
      lost += result.counts().getOrDefault("files lost while running", 0L);
      lost += result.counts().getOrDefault("files lost while stopped", 0L);
      if (!result.isClean()) {
        broken.add("seed " + seed + ": " + result.broken().getMessage());
      }
    }
    System.out.println(lost + " files lost in " + SEEDS + " seeds");
    assertEquals(List.of(), broken);
    assertTrue(lost >= SEEDS / 2, "too few files were lost");
  }
}
