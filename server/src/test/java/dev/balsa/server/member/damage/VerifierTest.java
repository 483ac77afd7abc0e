package dev.balsa.server.member.damage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.mvcc.MvccException;
import dev.balsa.mvcc.backend.FileCheck;
import dev.balsa.server.member.tasks.TaskRunner;
import dev.balsa.server.platform.env.Clock;
import dev.balsa.server.platform.errors.DataDamagedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class VerifierTest implements Clock, Verifier.Listener {
  private static final long STEP_NANOS = 100_000;
  private static final long TICK_NANOS = 100_000_000;

  private final List<Throwable> outcomes = new ArrayList<>();
  private long now;
  private int steps;
  private int passes;
  private int findings;
  private MvccException nextFailure;

  @Override
  public long nanoTime() {
    return now;
  }

  @Override
  public long wallMillis() {
    return 0;
  }

  @Override
  public void onVerified() {
    passes++;
  }

  @Override
  public void onDamage(DataDamagedException damage) {
    findings++;
  }

  private Verifier verifier(Duration interval, int stepsPerPass) {
    Verifier verifier =
        new Verifier(
            () -> List.of(check(stepsPerPass)),
            this,
            task -> {
              task.run();
              return true;
            },
            this);
    verifier.schedule(interval.toNanos());
    return verifier;
  }

  private FileCheck check(int length) {
    int last = steps + length;
    return () -> {
      MvccException failure = nextFailure;
      nextFailure = null;
      if (failure != null) {
        throw failure;
      }
      now += STEP_NANOS;
      return ++steps < last;
    };
  }

  private void run(Verifier verifier, Duration time) {
    TaskRunner runner = new TaskRunner(now);
    runner.eachTick(verifier);
    for (long end = now + time.toNanos(); now < end; now += TICK_NANOS) {
      runner.tick(now, false);
    }
  }

  @Test
  void thereIsOnePassSoonAfterTheStartAndOneInEachInterval() {
    Verifier verifier = verifier(Duration.ofHours(1), 100);
    run(verifier, Duration.ofSeconds(30));
    assertEquals(1, passes);
    run(verifier, Duration.ofHours(2));
    assertEquals(3, passes);
  }

  @Test
  void aPassTakesHalfAPercentOfTheTimeUntilItIsLate() {
    Verifier verifier = verifier(Duration.ofHours(1), Integer.MAX_VALUE);
    run(verifier, Duration.ofMinutes(30));
    assertEquals(0.005, (double) steps * STEP_NANOS / now, 0.0005);
    run(verifier, Duration.ofMinutes(30));
    assertTrue((double) steps * STEP_NANOS / now > 0.02);
  }

  @Test
  void aRequestGetsAQuickPassFromTheBeginning() {
    Verifier verifier = verifier(Duration.ofDays(1), 5_000);
    run(verifier, Duration.ofSeconds(20));
    int before = steps;
    verifier.verify(outcomes::add);
    run(verifier, Duration.ofSeconds(2));
    assertNull(outcomes.get(0));
    assertEquals(before + 5_000, steps);
  }

  @Test
  void onlyDamageIsReportedAsDamage() {
    Verifier verifier = verifier(Duration.ZERO, 10);
    for (var kind : List.of(MvccException.Kind.STORAGE, MvccException.Kind.CORRUPT)) {
      nextFailure = new MvccException(kind, "fails");
      verifier.verify(outcomes::add);
      run(verifier, Duration.ofMinutes(5));
    }
    assertInstanceOf(MvccException.class, outcomes.get(0));
    assertInstanceOf(DataDamagedException.class, outcomes.get(1));
    assertEquals(List.of(1, 0), List.of(findings, passes));
  }

  @Test
  void aRequestOutlastsTheReplacementOfTheStoreButNotTheMember() {
    Verifier verifier = verifier(Duration.ZERO, 10);
    nextFailure = new MvccException(MvccException.Kind.CLOSED, "replaced");
    verifier.verify(outcomes::add);
    run(verifier, Duration.ofSeconds(1));
    verifier.verify(outcomes::add);
    verifier.close();
    assertNull(outcomes.get(0));
    assertTrue(outcomes.get(1).getMessage().contains("server stopped"));
  }
}
