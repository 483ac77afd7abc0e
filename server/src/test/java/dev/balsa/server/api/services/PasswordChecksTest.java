package dev.balsa.server.api.services;

import static dev.balsa.server.api.services.Calls.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.raft.node.RequestSource;
import dev.balsa.server.api.calls.BackgroundQueue;
import dev.balsa.server.api.services.PasswordCache.Account;
import dev.balsa.server.api.services.PasswordChecks.Verdict;
import dev.balsa.server.platform.errors.EtcdError;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Time passes only in comparisons, and is counted in them. A hash here is its password. */
class PasswordChecksTest {
  private static final String RIGHT = "right";

  /** Five seconds, with a comparison of 125 ms. */
  private static final int TIMEOUT = 40;

  private final Queue<Runnable> tasks = new ArrayDeque<>();
  private PasswordChecks checks = checks(true, 1);
  private Runnable duringComparison = () -> {};
  private boolean full;
  private long nanos;
  private int comparisons;

  private PasswordChecks checks(boolean cached, int threads) {
    return new PasswordChecks(
        new BackgroundQueue(task -> !full && tasks.add(task), threads),
        (password, hash) -> {
          comparisons++;
          duringComparison.run();
          return hash.toStringUtf8().equals(password);
        },
        new PasswordCache(cached, () -> nanos),
        new byte[32]);
  }

  private final class Call implements PasswordChecks.LogIn {
    final String password;
    final boolean accepted;
    int deadline = comparisons + TIMEOUT;
    boolean wasLookedAt;
    Verdict verdict;
    Status failure;
    int answeredAt = Integer.MAX_VALUE;

    Call(String user, String password) {
      this(new Account(user, bytes(RIGHT)), password, new Object());
    }

    Call(Account account, String password, Object connection) {
      this.password = password;
      accepted =
          checks.submit(
              account, new RequestSource(connection, "host"), () -> isOpen() ? this : null);
    }

    boolean isOpen() {
      return verdict == null && comparisons < deadline;
    }

    boolean succeeded() {
      return verdict == Verdict.RIGHT;
    }

    void cancel() {
      deadline = 0;
    }

    @Override
    public String password() {
      wasLookedAt = true;
      return password;
    }

    @Override
    public void checked(Verdict result) {
      if (isOpen()) {
        verdict = result;
        answeredAt = comparisons;
      }
    }

    @Override
    public void fail(Status status) {
      failure = status;
    }
  }

  private void runAll() {
    while (!tasks.isEmpty()) {
      tasks.remove().run();
    }
  }

  /** The comparisons that one log-in takes. */
  private int cost(String user, String password) {
    int before = comparisons;
    Call call = new Call(user, password);
    runAll();
    assertNotNull(call.verdict);
    assertEquals(password.equals(RIGHT), call.succeeded());
    return comparisons - before;
  }

  private static List<Call> calls(int count, IntFunction<Call> call) {
    return new ArrayList<>(IntStream.range(0, count).mapToObj(call).toList());
  }

  @ParameterizedTest
  @ValueSource(strings = {RIGHT, "outdated"})
  void aRepeatedLogInNeedsNoComparisonForTwentyMinutes(String password) {
    assertEquals(1, cost("alice", password));
    nanos = Duration.ofMinutes(20).toNanos() - 1;
    assertEquals(0, cost("alice", password));
    nanos++;
    assertEquals(1, cost("alice", password));
  }

  @Test
  void aResultHoldsOnlyForItsStoredHashAndGoesWithItsUser() {
    cost("alice", RIGHT);
    cost("alice", "new");
    Account changed = new Account("alice", bytes("new"));
    Call outdated = new Call(changed, RIGHT, "connection");
    Call current = new Call(changed, "new", "connection");
    runAll();
    assertEquals(Verdict.WRONG, outdated.verdict);
    assertEquals(Verdict.RIGHT, current.verdict);

    checks.sweep(account -> false);
    assertEquals(1, cost("alice", RIGHT));
  }

  @Test
  void onlyARightPasswordEvictsAResult() {
    cost("0", "outdated");
    for (int i = 0; i < PasswordCache.MAX_ACCOUNTS; i++) {
      cost("" + i, RIGHT);
    }
    for (int i = 0; i < PasswordCache.MAX_WRONG_ACCOUNTS; i++) {
      cost("other" + i, "wrong");
      cost("0", "wrong" + i);
    }
    assertEquals(0, cost("0", RIGHT) + cost("0", "outdated"));
    assertEquals(2, cost("0", "surplus") + cost("0", "surplus"));
    assertEquals(2, cost("1", "surplus") + cost("1", "surplus"));

    cost("one more", RIGHT);
    assertEquals(1, cost("0", RIGHT));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void equalLogInsThatAreUnderWayShareAComparisonEvenWithoutTheCache(boolean cached) {
    checks = checks(cached, 4);
    List<Call> calls = calls(300, i -> new Call("alice", i % 2 == 0 ? RIGHT : "outdated"));
    runAll();
    calls.forEach(call -> assertEquals(call.password.equals(RIGHT), call.succeeded()));
    assertEquals(2, comparisons);
    assertEquals(cached ? 0 : 1, cost("alice", RIGHT));
  }

  /** Neither an answer nor its absence can tell anything about a password that no one has read. */
  @ParameterizedTest
  @CsvSource({"1, 1", "1, 4", "50, 1", "50, 4"})
  void everyGuessThatIsLookedAtCostsAComparisonEvenIfItIsCancelled(int users, int threads) {
    long seed = Long.getLong("fuzz.seed", new Random().nextLong());
    System.out.println("-Dfuzz.seed=" + seed);
    Random random = new Random(seed);
    checks = checks(true, threads);
    IntStream.range(0, users).forEach(user -> cost("" + user, RIGHT));
    List<Call> guesses = new ArrayList<>();
    List<Call> owners = new ArrayList<>();
    duringComparison =
        () -> guesses.stream().filter(call -> call.wasLookedAt).forEach(Call::cancel);
    for (int i = 0; i < 1_000; i++) {
      String user = "" + random.nextInt(users);
      switch (random.nextInt(5)) {
        case 0 -> owners.add(new Call(user, RIGHT));
        case 1 -> SteppedLogIns.step(tasks);
        case 2 ->
            guesses.stream()
                .skip(random.nextInt(guesses.size() + 1))
                .limit(9)
                .forEach(Call::cancel);
        default -> guesses.add(new Call(user, "guess" + i));
      }
      assertEquals(comparisons - users, guesses.stream().filter(call -> call.wasLookedAt).count());
    }
    assertTrue(comparisons > users && owners.stream().anyMatch(Call::succeeded));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aRightGuessWaitsForTheGuessesBeforeItAlthoughItsOwnerLogsIn(boolean warm) {
    checks = checks(true, 4);
    if (warm) {
      cost("alice", RIGHT);
    }
    Call owner = new Call("alice", RIGHT);
    List<Call> guesses = calls(30, i -> new Call("alice", i < 29 ? "guess" + i : RIGHT));
    runAll();
    assertEquals(1, owner.answeredAt);
    assertEquals(30, guesses.get(29).answeredAt);
  }

  @Test
  void noOtherThreadLooksAtAUsersGuessesDuringAMiss() {
    checks = checks(true, 4);
    cost("alice", RIGHT);
    Call miss = new Call("alice", "wrong");
    List<Call> later = new ArrayList<>();
    duringComparison =
        () -> {
          miss.cancel();
          checks.sweep(account -> true);
          later.add(new Call("alice", RIGHT));
          runAll();
          assertFalse(later.get(0).wasLookedAt);
        };
    runAll();
    assertTrue(later.get(0).succeeded());
  }

  @ParameterizedTest
  @CsvSource({"true, 1", "false, 1", "true, 3", "true, 40"})
  void underTenfoldOverloadFourOfFiveComparisonsEndInAToken(boolean cached, int burstEvery) {
    checks = checks(cached, 1);
    List<Call> calls = new ArrayList<>();
    duringComparison =
        () -> {
          if (comparisons % burstEvery == 0) {
            calls.addAll(calls(10 * burstEvery, i -> new Call(comparisons + "/" + i, RIGHT)));
          }
        };
    duringComparison.run();
    while (comparisons < 300) {
      tasks.remove().run();
    }
    long tokens = calls.stream().filter(Call::succeeded).count();
    assertTrue(tokens >= 0.8 * comparisons, tokens + " tokens");
  }

  @Test
  void aCallerWithoutADeadlineIsServedInAnEndlessOverload() {
    calls(100, i -> new Call("early" + i, RIGHT));
    Call patient = new Call("patient", RIGHT);
    patient.deadline = Integer.MAX_VALUE;
    duringComparison = () -> calls(10, i -> new Call(comparisons + "/" + i, RIGHT));
    while (comparisons < 2 * TIMEOUT) {
      tasks.remove().run();
    }
    assertTrue(patient.succeeded());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 20, 300})
  void aStormOfClientsThatRepeatTheirLogInDrainsWithOneComparisonForEachUser(int users) {
    List<Call> clients = calls(300, i -> new Call("" + i % users, RIGHT));
    IntStream.range(0, 300).forEach(i -> clients.get(i).deadline = 1 + i % TIMEOUT);
    while (comparisons <= users && SteppedLogIns.step(tasks)) {
      for (int i = 0; i < clients.size(); i++) {
        if (!clients.get(i).isOpen() && !clients.get(i).succeeded()) {
          clients.set(i, new Call("" + i % users, RIGHT));
        }
      }
    }
    assertEquals(300, clients.stream().filter(Call::succeeded).count());
    assertEquals(users, comparisons);
  }

  @Test
  void aCachedLogInDoesNotWaitForTheBacklog() {
    cost("alice", RIGHT);
    calls(30, i -> new Call("" + i, RIGHT));
    Call alice = new Call("alice", RIGHT);
    runAll();
    assertEquals(2, alice.answeredAt);
  }

  @Test
  void aConnectionFullOfWrongPasswordsKeepsNoOneOut() {
    calls(100, i -> new Call(new Account("alice", bytes(RIGHT)), "wrong" + i, "connection"));
    List<Call> others = List.of(new Call("alice", RIGHT), new Call("bob", RIGHT));
    runAll();
    assertEquals(List.of(2, 3), others.stream().map(call -> call.answeredAt).toList());
  }

  @Test
  void endedCallsGiveUpTheirPlacesWithoutAComparison() {
    Account alice = new Account("alice", bytes(RIGHT));
    List<Call> calls = calls(PasswordChecks.MAX_WAITING, i -> new Call(alice, RIGHT, "connection"));
    assertFalse(new Call("bob", RIGHT).accepted);
    calls.forEach(Call::cancel);
    checks.sweep(account -> true);
    assertEquals(1, cost("bob", RIGHT));
  }

  @Test
  void aLogInIsRefusedOnlyWhileTheBackgroundThreadsAreFull() {
    cost("alice", RIGHT);
    full = true;
    for (String user : List.of("alice", "bob")) {
      assertEquals(
          EtcdError.REQUEST_TOO_MANY_REQUESTS.text(),
          new Call(user, RIGHT).failure.getDescription());
    }
    full = false;
    assertEquals(1, cost("alice", RIGHT) + cost("bob", RIGHT));
  }
}
