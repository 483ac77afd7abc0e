package dev.balsa.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class FeatureGatesTest {

  private static List<String> inEffect(String flag) {
    FeatureGates gates = FeatureGates.parse(flag);
    return gates.all().stream().map(FeatureGates.Gate::name).filter(gates::isInEffect).toList();
  }

  @Test
  void leaseCheckpointsAreOnUnlessTheyAreSwitchedOff() {
    assertEquals(List.of("LeaseCheckpoint", "LeaseCheckpointPersist"), inEffect(""));
    assertEquals(inEffect(""), inEffect("LeaseCheckpoint=true,LeaseCheckpointPersist=true"));
    assertEquals(inEffect(""), inEffect("LeaseCheckpointPersist=true"));
    assertEquals(List.of(), inEffect("LeaseCheckpoint=false"));
    assertEquals(List.of(), inEffect("AllAlpha=false"));
  }

  @Test
  void aGateWithoutEffectIsNotReportedAsEnabled() {
    assertEquals(inEffect(""), inEffect("StopGRPCServiceOnDefrag=true,FastLeaseKeepAlive=true"));
  }

  @Test
  void onlyGatesThatChangeNothingGetAWarning() {
    assertEquals(
        Set.of(),
        FeatureGates.parse("LeaseCheckpoint=true,LeaseCheckpointPersist=true").withoutEffect());
    assertEquals(
        Set.of("LeaseCheckpointPersist"),
        FeatureGates.parse("LeaseCheckpointPersist=false").withoutEffect());
  }
}
