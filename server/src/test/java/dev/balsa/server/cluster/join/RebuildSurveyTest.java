package dev.balsa.server.cluster.join;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.server.cluster.join.JoinProto.Peer;
import dev.balsa.server.cluster.join.JoinProto.Reply;
import dev.balsa.server.cluster.join.JoinProto.Reply.Verdict;
import dev.balsa.server.cluster.join.JoinProto.Report;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The members 1, 2 and 3 vote, 4 observes, and 1 has stopped with damage. */
class RebuildSurveyTest {
  private static final long CLUSTER = 7;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          confirms runs away        |             | SetAside
          runs runs confirms        |             | SetAside
          runs runs runs            |             | kept until a majority
          confirms away confirms    |             | kept until a majority
          evicts evicts away        |             | kept until a majority
          away away away            |             | no running member of its cluster answers
          foreign foreign foreign   |             | no running member of its cluster answers
          confirms damaged away     |             | (m1, m3) to rebuild one, so all data are kept; start one more member
          runs stopped runs         |             | the best survivor is m4
          damaged stopped away      |             | no undamaged member answers
          ties ties ties            |             | choose the data to keep
          refuses refuses away      |             | could not join again: no secret
          confirms bans away        |             | StayOut
          confirms confirms away    | 9           | waits until 10 s after
          confirms confirms away    | 10          | SetAside
          confirms confirms away    | 59 900      | waits until 60 s after
          confirms confirms away    | 600 700 800 | SetAside
          confirms confirms away    | 900 901 902 903 | its disk needs replacing
          """)
  void dataAreSetAsideOnlyIfAnUndamagedMajorityWorksWithoutThem(
      String others, String secondsSinceRebuilds, String expected) {
    List<Reply> replies = new ArrayList<>();
    String[] states = others.split(" ", -1);
    for (int i = 0; i < states.length; i++) {
      if (!states[i].equals("away")) {
        replies.add(reply(i + 2, states[i]));
      }
    }
    List<Duration> rebuilds =
        secondsSinceRebuilds == null
            ? List.of()
            : Arrays.stream(secondsSinceRebuilds.split(" ", -1))
                .map(seconds -> Duration.ofSeconds(Long.parseLong(seconds)))
                .toList();
    String step = RebuildSurvey.next(reply(1, "stopped").getFrom(), replies, rebuilds).toString();
    assertTrue(step.contains(expected), step);
  }

  private static Reply reply(long id, String state) {
    Report.Builder report =
        Report.newBuilder()
            .setSelf(peer(id))
            .setClusterId(state.equals("foreign") ? CLUSTER + 1 : CLUSTER)
            .setCommittedIndex(id)
            .setStopped(state.equals("stopped"))
            .setDamage(state.matches("stopped|damaged") ? "its log is damaged" : "");
    if (!report.getStopped()) {
      report.addAllMembers(List.of(peer(1), peer(2), peer(3), peer(4)));
    }
    report.setTie(state.equals("ties")).setHasLeader(true);
    Verdict verdict =
        switch (state) {
          case "confirms", "foreign", "ties" -> Verdict.MAY_REBUILD;
          case "refuses" -> Verdict.REFUSED;
          case "evicts" -> Verdict.REMOVED_AUTOMATICALLY;
          case "bans" -> Verdict.REMOVED_BY_OPERATOR;
          default -> Verdict.NONE;
        };
    return Reply.newBuilder()
        .setFrom(report)
        .setVerdict(verdict)
        .setReason(verdict == Verdict.REFUSED ? "no secret" : "")
        .build();
  }

  private static Peer peer(long id) {
    return Peer.newBuilder().setId(id).setName("m" + id).setVoter(id <= 3).build();
  }
}
