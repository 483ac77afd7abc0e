package dev.balsa.server.member.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.api.StatusResponse;
import dev.balsa.server.state.apply.AutopilotState;
import dev.balsa.server.state.apply.ClusterSnapshot;
import dev.balsa.server.state.apply.MemberInfo;
import dev.balsa.server.state.apply.VoterSource;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OptInPolicyTest {

  /**
   * Each column is a member's {@code --balsa-voters}, {@code silent}, or an {@code old} release.
   */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          3 | 3      | 0      | all voters run with --balsa-join
          2 | 2      | 2      | all voters run with --balsa-join
          3 | 0      | 3      | member 2 (voter) to restart with --balsa-join
          3 | 5      | 3      | member 2 (voter) and the leader to agree on --balsa-voters: they have 5 and 3
          3 | silent | 3      | member 2 (voter) to respond: start it, or remove it
          3 | 3      | silent | member 3 (observer) to respond: start it, or remove it
          3 | 3      | old    | member 3 (observer) to be upgraded: its release cannot manage its own membership
          1 | 1      | 1      | the voters to restart with --balsa-voters 2: the cluster has that many, not 1
          """)
  void itIsSwitchedOnOnlyIfAllMembersCanApplyItAndAllVotersAgree(
      int leader, String voter, String observer, String reason) {
    List<MemberInfo> members =
        List.of(member(1, "leader", false), member(2, "voter", false), member(3, "observer", true));
    Map<Long, StatusResponse> statuses = new TreeMap<>();
    statuses.put(2L, status(voter));
    statuses.put(3L, status(observer));
    var cluster = new ClusterSnapshot(members, List.of(), List.of(), null);
    assertEquals(
        reason.startsWith("all") ? new Step.Enable(leader, reason) : new Step.Wait(reason),
        OptInPolicy.next(cluster, 1, leader, statuses));
  }

  @Test
  void aRestoredClusterKeepsTheNumberOfVotersOfItsBackup() {
    var restored =
        new AutopilotState(
            false,
            5,
            VoterSource.UNKNOWN,
            false,
            new TreeMap<>(),
            AutopilotState.Swap.NONE,
            Set.of());
    var cluster =
        new ClusterSnapshot(
            List.of(member(1, "leader", false)),
            List.of(),
            List.of(),
            null,
            null,
            false,
            restored,
            1);
    assertEquals(5, ((Step.Enable) OptInPolicy.next(cluster, 1, 3, Map.of())).voters());
  }

  private static MemberInfo member(long id, String name, boolean learner) {
    return new MemberInfo(id, name, List.of(), List.of(), learner);
  }

  private static StatusResponse status(String text) {
    StatusResponse plain = StatusResponse.getDefaultInstance();
    return switch (text) {
      case "silent" -> null;
      case "old" -> plain;
      default -> new AutopilotReport(Integer.parseInt(text), "", 0).addTo(plain);
    };
  }
}
