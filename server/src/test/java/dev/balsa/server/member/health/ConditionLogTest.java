package dev.balsa.server.member.health;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.platform.logging.LogTap;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A member that catches up after a restart is no warning, unless that lasts. */
class ConditionLogTest {

  private static final String LAGS = "a member is lagging member=b reason=why";

  private final LogTap tap = new LogTap(ConditionLog.class.getName());
  private final ConditionLog log = new ConditionLog(Log.of(ConditionLog.class));

  @AfterEach
  void closeTap() {
    tap.close();
  }

  private void at(int second, Condition condition) {
    log.note(0xb, "b", new MemberHealth(condition, "why"), TimeUnit.SECONDS.toNanos(second));
  }

  @Test
  void aMemberThatReturnsHasHalfAMinuteToCatchUp() {
    at(40, Condition.UNREACHABLE);
    at(41, Condition.LAGGING);
    at(69, Condition.LAGGING);
    assertEquals(List.of(), tap.lines);

    at(70, Condition.LAGGING);
    at(71, Condition.LAGGING);
    at(72, Condition.HEALTHY);
    assertEquals(List.of(LAGS, "a member is healthy again member=b"), tap.lines);
  }

  @Test
  void aMemberThatFallsBehindWhileItRunsIsAWarningAtOnce() {
    at(0, Condition.HEALTHY);
    at(1, Condition.LAGGING);
    assertEquals(List.of(LAGS), tap.lines);
  }
}
