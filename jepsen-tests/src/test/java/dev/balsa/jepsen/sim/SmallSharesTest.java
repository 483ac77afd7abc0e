package dev.balsa.jepsen.sim;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.programs.Depth;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** With small shares and mixed settings, history goes only when it must, and writes go on. */
class SmallSharesTest {

  private static Set<String> run(long seed, boolean selfManaging) {
    var deployment = new SimDeployment(Set.of(SimFeature.SMALL_SHARES), Set.of(), selfManaging);
    SimSettings settings = SimSettings.draw(seed, deployment);
    SeedResult result =
        new SeedRun(seed, settings, new InjectionPoints(), TraceFilter.NOTHING).run();
    assertTrue(result.isClean(), () -> SimMain.failure(result) + " " + deployment);
    return result.counts().keySet();
  }

  /** A small observer beside a retention; a flood of watchers; history alone. */
  @ParameterizedTest(name = "seed {0}")
  @ValueSource(longs = {6, 24, 13})
  @Tag("extended")
  void aSelfManagingClusterCompactsOnlyWhatItMust(long seed) {
    assertTrue(run(seed, true).contains("runs with small shares"));
  }

  @Test
  @Tag("extended")
  void staticAndSelfManagingClustersBehaveAlike() {
    List<String> expected =
        List.of(
            "compactions for a share",
            "shares filled by watchers",
            "clusters that kept their retention until they were full");
    for (boolean selfManaging : List.of(false, true)) {
      Set<String> happened = new TreeSet<>();
      for (long seed = 1; seed <= 24; seed++) {
        happened.addAll(run(seed, selfManaging));
        if (Depth.isShort() && happened.containsAll(expected)) {
          break;
        }
      }
      assertTrue(happened.containsAll(expected), happened::toString);
    }
  }
}
