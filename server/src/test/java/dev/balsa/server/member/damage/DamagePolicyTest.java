package dev.balsa.server.member.damage;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.server.member.damage.DamagePolicy.Observation;
import dev.balsa.server.member.damage.DamagePolicy.State;
import dev.balsa.server.member.damage.DamagePolicy.Voter;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DamagePolicyTest {
  /** One letter for each voter: this member (X), sound (s), damaged (d) or absent (a). */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          Xss   |          | stops
          Xsa   |          | the other voters have no undamaged quorum
          Xsd   |          | the other voters have no undamaged quorum
          Xs    |          | the other voters have no undamaged quorum
          X     |          | it is the only voter, so restore a backup
          Xsssa |          | stops
          Xssad |          | the other voters have no undamaged quorum
          Xdsss |          | stops
          dXsss |          | m0 is rebuilt first
          Xss   | paused   | membership changes are paused
          Xss   | swapping | a vote is being moved
          sss   | swapping | a vote is being moved
          sda   | paused   | stops
          """)
  void aDamagedMemberStopsOnlyIfTheQuorumCanDoWithoutIt(
      String letters, String cluster, String expected) {
    List<Voter> voters =
        IntStream.range(0, letters.length())
            .mapToObj(i -> new Voter(i, "m" + i, stateOf(letters.charAt(i))))
            .toList();
    Observation seen =
        new Observation(
            letters.indexOf('X'), voters, "swapping".equals(cluster), "paused".equals(cluster));
    assertEquals(expected, DamagePolicy.obstacle(seen).orElse("stops"));
  }

  private static State stateOf(char letter) {
    return letter == 's' ? State.SOUND : letter == 'd' ? State.DAMAGED : State.ABSENT;
  }
}
