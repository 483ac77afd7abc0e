package dev.balsa.server.bootstrap;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.server.member.ConsensusStatus;
import dev.balsa.server.state.apply.MemberInfo;
import java.util.List;
import org.junit.jupiter.api.Test;

class StartupMonitorTest {

  private static final MemberInfo OTHER =
      new MemberInfo(0xb, "m2", List.of("http://10.0.0.2:2380"), List.of(), false);

  private static final String URL = "http://10.0.0.1:2380";

  private static ConsensusStatus status(long leaderId) {
    return new ConsensusStatus(2, leaderId, 10, 3, false, false);
  }

  @Test
  void aMemberWithoutAMajorityNamesWhomItCannotReachAndWhere() {
    assertEquals(
        "clients are not served yet: this member has not heard from a leader;"
            + " cannot reach m2 at http://10.0.0.2:2380",
        StartupMonitor.reason(status(0), List.of(OTHER), other -> "", List.of(), URL));
  }

  @Test
  void aMemberThatCatchesUpSaysSo() {
    assertEquals(
        "clients are not served yet: catching up with the leader; all members can be reached",
        StartupMonitor.reason(status(5), List.of(), other -> "", List.of(), URL));
  }

  @Test
  void aNewMemberThatKnowsNoOthersDoesNotClaimToReachThem() {
    assertEquals(
        "clients are not served yet: this member has not heard from a leader;"
            + " check that the others can reach its advertised peer URL",
        StartupMonitor.reason(status(0), List.of(), other -> "", List.of(), ""));
  }

  @Test
  void aMemberThatIsRefusedSaysByWhomAndWhyAndNotThatNobodyIsThere() {
    MemberInfo third = new MemberInfo(0xc, "m3", List.of("http://10.0.0.3:2380"), List.of(), false);
    assertEquals(
        "clients are not served yet: this member has not heard from a leader;"
            + " cannot reach m3 at http://10.0.0.3:2380;"
            + " refused by m2 at http://10.0.0.2:2380: this member belongs to cluster 7",
        StartupMonitor.reason(
            status(0),
            List.of(OTHER, third),
            other -> other.equals(OTHER) ? "this member belongs to cluster 7" : "",
            List.of(),
            URL));
  }

  @Test
  void aMemberThatTheOthersCannotReachSaysSoAndWhereTheyLookForIt() {
    assertEquals(
        "clients are not served yet: this member has not heard from a leader;"
            + " m2 cannot reach this member at its advertised peer URL http://10.0.0.1:2380",
        StartupMonitor.reason(status(0), List.of(), other -> "", List.of(OTHER), URL));
  }
}
