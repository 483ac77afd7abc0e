package dev.balsa.jepsen.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import dev.balsa.server.cluster.join.JoinProto.Report;
import dev.balsa.server.cluster.join.JoinRules;
import dev.balsa.server.member.ClusterView;
import dev.balsa.server.member.OriginCheck;
import dev.balsa.server.member.membership.AutopilotPolicy;
import dev.balsa.server.member.membership.Step;
import dev.balsa.server.state.apply.MemberInfo;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A cluster with {@code --balsa-join} keeps its guarantees, and the checkers notice if not. */
class SelfManagingSimulationTest {

  private static final int FIRST_SEEDS = 5;
  private static final int SEEDS = 30;
  private static final int MAX_SEEDS_FOR_A_BUG = 300;

  @Test
  void aSelfManagingClusterKeepsItsGuaranteesInTheFirstSeeds() {
    assertTrue(eventsOfCleanSeeds(FIRST_SEEDS).contains("members promoted"));
  }

  @Test
  void anInstallationGrowsAndShrinksUnderFaultsWithoutALostWriteOrASecondCluster() {
    for (long seed = 1; seed <= 2; seed++) {
      SimSettings settings = SimSettings.draw(seed, SimDeployment.RESIZING);
      SeedResult result =
          new SeedRun(seed, settings, new InjectionPoints(), TraceFilter.NOTHING).run();
      assertTrue(result.isClean(), () -> SimMain.failure(result) + " --resizing");
      assertEquals(2, result.counts().get("clusters shrunk"));
    }
  }

  private static Set<String> eventsOfCleanSeeds(int count) {
    Set<String> happened = new TreeSet<>();
    for (long seed = 1; seed <= count; seed++) {
      SeedResult result = run(seed, new InjectionPoints());
      assertTrue(result.isClean(), () -> SimMain.failure(result) + " --self-managing");
      happened.addAll(result.counts().keySet());
    }
    return happened;
  }

  @Test
  @Tag("extended")
  void aSelfManagingClusterKeepsItsGuaranteesUnderEveryFaultOfThisList() {
    Set<String> happened = eventsOfCleanSeeds(SEEDS);
    for (String event :
        List.of(
            "fault crash-during-founding",
            "fault wipe",
            "fault unused-store",
            "fault all-at-new-addresses",
            "fault dns",
            "fault machine-added",
            "fault machine-taken-away",
            "fault damaged-log",
            "members that were rebuilt after damage",
            "members promoted",
            "members removed",
            "members relocated",
            "mistake forgotten-flag",
            "mistake copied-directory",
            "mistake two-recoveries",
            "mistake shared-backups",
            "twins that joined another",
            "twins that stopped with their data",
            "ties of hashes decided by an operator",
            "snapshots refused during a tie",
            "majorities lost")) {
      assertTrue(happened.contains(event), () -> "no " + event + " in " + happened);
    }
  }

  @Test
  @Tag("extended")
  void aSeedRunsTheSameWayTwice() {
    assertEquals(
        run(1, new InjectionPoints()).traceHash(), run(1, new InjectionPoints()).traceHash());
  }

  /** In this run, each answer has one address, and the empty members know each other already. */
  @Test
  @Tag("extended")
  void dnsDoesNotHideTheOnlyMemberWithDataFromEnoughFounders() {
    long seed = 4_107_216_361L;
    SimSettings settings = SimSettings.draw(seed, new SimDeployment(Set.of(), Set.of(), true));
    SeedResult result =
        new SeedRun(seed, settings, new InjectionPoints(), TraceFilter.NOTHING).run();
    assertTrue(result.isClean(), () -> SimMain.failure(result));
  }

  @Test
  void foundingByAMajorityIsFound() {
    assertFound(
        "one-cluster",
        with(
            new JoinRules() {
              @Override
              public boolean allAnswered(int answered, int addresses) {
                return answered > addresses / 2;
              }
            }));
  }

  @Test
  @Tag("extended")
  void reusingAnOldIdIsFound() {
    assertFound(
        "old-id",
        with(
            new JoinRules() {
              @Override
              public long applicantId(long drawn, String name, List<MemberInfo> members) {
                return members.stream()
                    .filter(member -> member.name().equals(name))
                    .map(MemberInfo::id)
                    .findFirst()
                    .orElse(drawn);
              }
            }));
  }

  @Test
  void removingAVoterWithoutAReplacementIsFound() {
    assertFound(
        "voters",
        new InjectionPoints() {
          @Override
          AutopilotPolicy policy(AutopilotPolicy real) {
            return cluster ->
                cluster.voters().stream()
                    .filter(voter -> voter.silentNanos() >= cluster.voterTimeoutNanos())
                    .findFirst()
                    .<Step>map(voter -> new Step.Demote(voter.id(), "it is unreachable"))
                    .orElseGet(() -> real.next(cluster));
          }
        });
  }

  @Test
  @Tag("extended")
  void membersThatCompareOnlyTheClusterIdAreFound() {
    assertFound(
        "twins",
        with(
            new JoinRules() {
              @Override
              public boolean areTwins(Report one, Report other) {
                return false; // equal cluster IDs pass for one cluster
              }
            }));
  }

  @Test
  @Tag("extended")
  void anUnusedStoreThatCountsAsDataIsFound() {
    InjectionPoints bug =
        new InjectionPoints() {
          @Override
          OriginCheck originCheck(Machine machine, OriginCheck real) {
            return OriginCheck.NONE;
          }
        };
    assertFound("one-cluster", bug);
    assertFound("twins", bug);
  }

  @Test
  @Tag("extended")
  void judgingAStoreWithoutItsLogIsFound() {
    assertFound(
        "twins",
        new InjectionPoints() {
          @Override
          OriginCheck originCheck(Machine machine, OriginCheck real) {
            boolean looksUnused =
                machine.id() == Installation.MEMBER.id() && !machine.hasStoredData();
            return origin ->
                real.check(
                    new OriginCheck.Origin(
                        origin.clusterId(),
                        origin.members(),
                        origin.justRestored(),
                        origin.unused() || (looksUnused && origin.members().size() <= 1),
                        origin.logEnd()));
          }
        });
  }

  @Test
  @Tag("extended")
  void backupsThatNameOnlyTheClusterIdAreFound() {
    assertFound(
        "shared-backups",
        new InjectionPoints() {
          @Override
          long founding(ClusterView cluster) {
            return cluster.clusterId();
          }
        });
  }

  private static InjectionPoints with(JoinRules rules) {
    return new InjectionPoints() {
      @Override
      JoinRules joinRules() {
        return rules;
      }
    };
  }

  private static void assertFound(String checker, InjectionPoints bug) {
    for (long seed = 1; seed <= MAX_SEEDS_FOR_A_BUG; seed++) {
      SeedResult result = run(seed, bug);
      if (!result.isClean() && result.broken().checker.equals(checker)) {
        System.out.println("found by seed " + seed + ": " + result.broken().getMessage());
        return;
      }
    }
    fail(checker + " has found nothing in " + MAX_SEEDS_FOR_A_BUG + " seeds");
  }

  private static SeedResult run(long seed, InjectionPoints points) {
    SimSettings settings = SimSettings.draw(seed, SimDeployment.drawSelfManaging(seed));
    return new SeedRun(
            seed,
            settings,
            settings.has(SimFeature.ENCRYPTION) ? new EncryptedData(points) : points,
            TraceFilter.NOTHING)
        .run();
  }
}
