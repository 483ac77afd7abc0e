package dev.balsa.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

/** How many updates share a round, and for how long one has been losing. */
class RoundPolicyTest {

  private final RoundPolicy policy = new RoundPolicy(0);

  @Test
  void onlyARoundWithSlowFunctionsShrinksAndWinsLetItGrowAgain() {
    policy.lost(200, 1, 10);
    assertEquals(256, policy.limit());
    policy.lost(200, 11, 10);
    assertEquals(100, policy.limit());
    policy.lost(1, 11, 10);
    assertEquals(1, policy.limit());
    for (int i = 0; i < 50; i++) {
      policy.won(0);
    }
    assertEquals(256, policy.limit());
  }

  @Test
  void waitingBehindRoundsThatWinIsNotLosing() {
    policy.won(900);
    assertEquals(100, policy.losingNanos(0, 1_000));
    assertEquals(50, policy.losingNanos(950, 1_000));
  }
}
