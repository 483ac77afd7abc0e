package dev.balsa.server.member.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.server.member.damage.DamagePolicy;
import dev.balsa.server.member.health.Condition;
import dev.balsa.server.member.health.MemberHealth;
import dev.balsa.server.member.membership.ClusterObservation.Health;
import dev.balsa.server.member.membership.ClusterObservation.Observed;
import dev.balsa.server.state.apply.Alarm;
import dev.balsa.server.state.apply.AutopilotState;
import dev.balsa.server.state.apply.MemberInfo;
import dev.balsa.server.state.apply.MemberProfile;
import dev.balsa.server.state.apply.MemberProfile.Stage;
import dev.balsa.server.state.apply.VoterSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The policy as a table. A member is a letter with attributes: capitals vote, and A leads. It is
 * stable and runs with {@code --balsa-join} unless an attribute says otherwise; {@code down} is
 * silent for a few seconds, {@code lost} for the voter timeout, {@code gone} for that of observers.
 * {@code is-X} puts it in a condition, and {@code long} means for the voter timeout.
 */
class VoterPolicyTest {

  private static final long VOTER_TIMEOUT = 30;
  private static final long OBSERVER_TIMEOUT = 300;

  @ParameterizedTest(name = "{0} voters, {1}: {2}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          3 | A B C d                              | nothing
          # growing
          3 | A b c                                | promote b
          3 | A b:current                          | wait: observer b (b) to catch up: the cluster has 1 voter and should have 3
          3 | A B c:down                           | wait: a new member: the cluster has 2 voters and should have 3
          3 | A:zone1 B:zone2 c:zone1 d:zone3      | promote d
          3 | A B c:ephemeral d                    | promote d
          3 | A B c:manual d:corrupt e             | promote e
          3 | A B c:released d:replaced e          | promote e
          # failures
          3 | A B C:down d                         | wait: voter c (c) to return within --balsa-voter-timeout
          3 | A B C:lost d:current                 | swap c for d
          3 | A B C:lost d:lagging                 | wait: observer d (d) to catch up: voter c (c) was unreachable for --balsa-voter-timeout
          3 | A B C:gone                           | wait: a new member: voter c (c) was unreachable for --balsa-voter-timeout
          3 | A B C:gone:ephemeral                 | wait: a new member: voter c (c) was unreachable for --balsa-voter-timeout
          5 | A B C:lost d                         | swap c for d
          3 | A:zone1 B:zone2 C:zone3:lost d:zone1 e:zone3 | swap c for e
          3 | A B C:down:replaced d                | swap c for d
          3 | A B C:replaced d                     | nothing
          3 | A B C:down:replaced                  | wait: a new member: voter c (c) does not respond, and a new member has its name or address
          # equal host names
          3 | A B C:down:replaced:twin d:twin      | wait: voter c (twin) to return within --balsa-voter-timeout
          3 | A B C:lost:replaced:twin d:twin      | swap c for d
          3 | A B C:down:replaced:twin:here d:twin:here | swap c for d
          3 | A B c:down:replaced:twin D:twin      | nothing
          3 | A B c:lost:replaced:twin D:twin      | remove c
          3 | A:twin B c:lost:replaced:twin D:twin | nothing
          # half alive
          3 | A B C:lagging:is-stalled d           | wait: voter c (c) to recover within --balsa-voter-timeout
          3 | A B C:lagging:is-stalled:long d      | swap c for d
          3 | A B C:lagging:is-lagging:long d      | swap c for d
          3 | A B C:is-flapping:long d             | swap c for d
          3 | A B C:down:is-unreachable:long d     | swap c for d
          3 | A B C:is-damaged d                   | swap c for d
          3 | A B C:long d                         | nothing
          3 | A B C:is-duplicate:long d            | nothing
          3 | A:is-stalled:long B C d              | nothing
          3 | A B C:is-flapping:long               | wait: a new member: voter c (c) was flapping for --balsa-voter-timeout
          3 | A B C:lost d:is-flapping e:is-damaged f | swap c for f
          3 | A B C:lost d:lagging:is-stalled      | wait: a new member: voter c (c) was unreachable for --balsa-voter-timeout
          3 | A B C:lost d:lagging:is-lagging      | wait: observer d (d) to catch up: voter c (c) was unreachable for --balsa-voter-timeout
          3 | A B C:lost d:is-slow e               | swap c for e
          3 | A B C:lost d:is-slow                 | swap c for d
          3 | A B C:is-slow d                      | nothing
          3 | A B C:is-slow:long d                 | swap c for d
          3 | A B C:is-slow:long d:is-slow         | nothing
          3 | A B C:is-slow:long d:ephemeral       | nothing
          3 | A:zone1 B:zone2 C:zone3:is-slow:long d:zone1 | nothing
          3 | A:zone1 B:zone1 C:zone2 d:zone3:is-slow | nothing
          3 | A B C D:lagging:is-stalled E         | demote d
          3 | A:stopping B:is-flapping C d         | transfer to c
          3 | A:stopping B C:priority7 d           | transfer to c
          1 | A:is-damaged b                       | swap a for b
          3 | A:is-damaged B C d                   | nothing
          # zones
          3 | A:zone1 B:zone1 C:zone2 d:zone3      | swap b for d
          3 | A:zone1 B:zone1 C:zone2 d:zone2      | nothing
          3 | A:zone1 B:zone1 C:zone2 d            | nothing
          3 | A:zone1 B:zone1 C:zone2 d:zone3:current   | nothing
          3 | A:zone1 B:zone1 C:zone2 d:zone3:ephemeral | nothing
          3 | A:zone1 B:zone1 C:zone2:lagging d:zone3   | nothing
          3 | A:zone1 B:zone1:manual C:zone2 d:zone3    | nothing
          5 | A:zone1 B:zone1 C:zone2 D:zone2 E:zone2 f:zone3 | swap c for f
          # shrinking
          3 | A B C D E:down                       | demote e
          3 | A B C D:stopping E                   | demote d
          3 | A:zone1 B:zone2 C:zone3 D:zone1      | demote d
          3 | A B C D:down:manual                  | wait: voter d (d) to return within --balsa-voter-timeout
          3 | A B C D:lost:manual                  | demote d
          1 | A B:manual                           | wait: an operator to remove a voter that runs without --balsa-join: the cluster has 2 voters and should have 1
          3 | A B C:down D:lost E                  | demote d
          3 | A B C:ephemeral D                    | demote c
          # graceful stops
          3 | A:stopping B:stopping C d            | transfer to c
          3 | A:stopping B:stopping C:stopping d   | swap b for d
          1 | A:stopping b                         | swap a for b
          3 | A B:stopping C d:stopping            | release b d
          3 | A B:stopping C d:lagging             | wait: observer d (d) to catch up: voter b (b) is stopping
          3 | A B:released:down C d                | swap b for d
          3 | A B:stopping:ephemeral C d           | swap b for d
          3 | A B:stopping:ephemeral C             | demote b
          3 | A B:stopping:ephemeral C:down        | release b
          3 | A:stopping:ephemeral                 | release a
          3 | A:stopping:ephemeral b:lagging       | wait: observer b (b) to catch up: voter a (a) is stopping
          3 | A B:stopping:ephemeral C:is-stalled  | release b
          # observers
          3 | A B C d:stopping:ephemeral           | remove d
          3 | A B C d:lost                         | nothing
          3 | A B C d:lost:ephemeral               | remove d
          3 | A B C d:gone                         | remove d
          3 | A B C d:down:replaced                | remove d
          3 | A B C d:gone:manual                  | nothing
          # a tie of hashes
          3 | A:tied B C d:gone                    | wait: the tie of hashes to end before it removes observer d (d)
          3 | A:tied B C d:lost:ephemeral          | wait: the tie of hashes to end before it removes observer d (d)
          3 | A:tied B C d:down:replaced           | remove d
          3 | A:tied B C d:stopping:ephemeral      | remove d
          3 | A:tied B C:lost d                    | swap c for d
          # operators
          3 | A:paused B C:lost d e:gone           | wait: an operator to run balsactl cluster resume
          3 | A:manual B:manual C                  | nothing
          3 | A:manual:paused B:manual C:manual d  | switch off
          """)
  void theNextStepFollowsFromTheObservedState(int voters, String members, String expected) {
    assertEquals(expected, text(VoterPolicy.INSTANCE.next(observe(voters, members))));
  }

  @ParameterizedTest
  @CsvSource({
    "A B C d:down:replaced, a new member has its name",
    "A B C d:stopping:ephemeral, it is stopping",
    "A B C d:lost:ephemeral, --balsa-voter-timeout",
    "A B C d:gone, --balsa-observer-timeout",
    "A B C d:stopping, it does not vote",
    "A B:stopping C, no observer to take a vote",
    "A B C:is-damaged d, is damaged",
    "A B C:down:is-unreachable:long d, mostly absent"
  })
  void aStepTellsTheOperatorItsCause(String members, String cause) {
    String reason = VoterPolicy.INSTANCE.next(observe(3, members)).reason();
    assertTrue(reason.contains(cause), reason);
  }

  @Test
  void anObserverTimeoutOfZeroKeepsAbsentObservers() {
    ClusterObservation seen = observe(3, "A B C d:gone");
    var keeping =
        new ClusterObservation(0xa, seen.state(), seen.members(), List.of(), VOTER_TIMEOUT, 0);
    assertEquals(Step.NONE, VoterPolicy.INSTANCE.next(keeping));
  }

  @Test
  void noChangeBeginsDuringASwap() {
    ClusterObservation seen = observe(3, "A B C:lost d e");
    var state =
        new AutopilotState(
            true,
            3,
            VoterSource.UNKNOWN,
            false,
            seen.state().profiles(),
            new AutopilotState.Swap(0xd, 0xc),
            Set.of());
    var swapping = new ClusterObservation(0xa, state, seen.members(), List.of(), VOTER_TIMEOUT, 0);
    assertEquals(Step.NONE, VoterPolicy.INSTANCE.next(swapping));
  }

  @Test
  void noStateMakesItRemoveAVoterOrLoseOneToAFailure() {
    long seed = 52;
    Random random = new Random(seed);
    String[] health = {"", "", ":current", ":lagging", ":down", ":lost", ":gone"};
    String[] other = {"", "", "", ":stopping", ":released", ":replaced", ":manual", ":corrupt"};
    List<Condition> conditions = List.of(Condition.values());
    for (int run = 0; run < 5_000; run++) {
      StringBuilder members = new StringBuilder("A");
      for (char name = 'b'; name < 'b' + run % 7; name++) {
        members.append(' ').append(random.nextBoolean() ? name : Character.toUpperCase(name));
        members.append(health[random.nextInt(health.length)]);
        members.append(other[random.nextInt(other.length)]);
        members.append(random.nextBoolean() ? ":ephemeral" : "");
        Condition condition = conditions.get(random.nextInt(conditions.size()));
        members.append(random.nextInt(3) == 0 ? ":long:is-" + condition.label() : "");
      }
      ClusterObservation cluster = observe(1 + random.nextInt(5), members.toString());
      Step step = VoterPolicy.INSTANCE.next(cluster);
      String context = "seed " + seed + ", " + members + ": " + step;
      if (step instanceof Step.Remove remove) {
        assertTrue(member(cluster, remove.memberId()).info().learner(), context);
      } else if (step instanceof Step.Swap swap) {
        assertTrue(member(cluster, swap.promoted()).health().isAtLeast(Health.CURRENT), context);
        assertFalse(cluster.state().profile(swap.promoted()).isStopping(), context);
        assertFalse(member(cluster, swap.promoted()).isLost(), context);
      } else if (step instanceof Step.Demote demote) {
        MemberProfile profile = cluster.state().profile(demote.memberId());
        boolean leaves = profile.ephemeral() && profile.isStopping();
        assertTrue(leaves || cluster.voters().size() > cluster.state().voters(), context);
      }
    }
  }

  private static Observed member(ClusterObservation cluster, long id) {
    return cluster.members().get((int) id - 0xa);
  }

  static ClusterObservation observe(int voters, String text) {
    List<Observed> members = new ArrayList<>();
    TreeMap<Long, MemberProfile> profiles = new TreeMap<>();
    for (String word : text.split(" +", -1)) {
      char name = Character.toLowerCase(word.charAt(0));
      long id = 0xaL + name - 'a';
      boolean learner = name == word.charAt(0);
      long silent = word.contains(":gone") ? OBSERVER_TIMEOUT : word.contains(":down") ? 3 : 0;
      silent = word.contains(":lost") ? VOTER_TIMEOUT : silent;
      Health health = word.contains(":current") ? Health.CURRENT : Health.STABLE;
      health = silent > 0 ? Health.DOWN : word.contains(":lagging") ? Health.LAGGING : health;
      Stage stage = word.contains(":stopping") ? Stage.STOPPING : Stage.RUNNING;
      profiles.put(
          id,
          new MemberProfile(
              attribute(word, "zone", ""),
              !word.contains(":manual"),
              word.contains(":ephemeral"),
              word.contains(":released") ? Stage.RELEASED : stage,
              word.contains(":replaced")));
      String host = word.contains(":twin") ? "twin" : String.valueOf(name);
      List<String> urls = word.contains(":here") ? List.of("http://here:2380") : List.of();
      var info = new MemberInfo(id, host, urls, List.of(), learner);
      Condition condition = Condition.of(attribute(word, "is-", "healthy")).orElseThrow();
      var candidacy =
          new Candidacy(
              Integer.parseInt(attribute(word, "priority", "1")),
              !word.contains(":unknown"),
              word.contains(":resting"),
              word.contains(":exiting"),
              word.contains(":ahead"));
      members.add(
          new Observed(info, health, silent, word.contains(":corrupt"))
              .with(
                  new MemberHealth(condition, ""),
                  word.contains(":long") ? VOTER_TIMEOUT : 0,
                  candidacy));
    }
    var state =
        new AutopilotState(
            true,
            voters,
            VoterSource.UNKNOWN,
            text.contains(":paused"),
            profiles,
            AutopilotState.Swap.NONE,
            Set.of());
    List<Alarm> alarms = text.contains(":tied") ? List.of(DamagePolicy.TIE) : List.of();
    return new ClusterObservation(0xa, state, members, alarms, VOTER_TIMEOUT, OBSERVER_TIMEOUT);
  }

  private static String attribute(String word, String prefix, String otherwise) {
    Matcher value = Pattern.compile(":" + prefix + "([^:]+)").matcher(word);
    return value.find() ? value.group(1) : otherwise;
  }

  private static String text(Step step) {
    if (step instanceof Step.Promote promote) {
      return "promote %x".formatted(promote.memberId());
    } else if (step instanceof Step.Demote demote) {
      return "demote %x".formatted(demote.memberId());
    } else if (step instanceof Step.Swap swap) {
      return "swap %x for %x".formatted(swap.demoted(), swap.promoted());
    } else if (step instanceof Step.Remove remove) {
      return "remove %x".formatted(remove.memberId());
    } else if (step instanceof Step.TransferLeadership transfer) {
      return "transfer to %x".formatted(transfer.memberId());
    } else if (step instanceof Step.Release release) {
      return release.memberIds().stream()
          .map(Long::toHexString)
          .collect(Collectors.joining(" ", "release ", ""));
    } else if (step instanceof Step.Disable) {
      return "switch off";
    }
    return step.equals(Step.NONE) ? "nothing" : "wait: " + step.reason();
  }
}
