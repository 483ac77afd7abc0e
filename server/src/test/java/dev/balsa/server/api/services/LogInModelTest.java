package dev.balsa.server.api.services;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.api.AuthenticateResponse;
import dev.balsa.server.api.services.SteppedLogIns.Tokens;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.auth.AuthSnapshot;
import dev.balsa.server.state.auth.Caller;
import dev.balsa.server.state.auth.Credentials;
import io.grpc.Status;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Changes of users race with each step of log-ins. In the model, a log-in takes effect at one
 * moment of its call, and a token lasts exactly until the next revocation for its user.
 */
class LogInModelTest {
  private static final List<String> USERS = List.of("alice", "bob");
  private static final List<String> PASSWORDS = List.of("one", "two");
  private static final String DELETED = "";

  /**
   * @param from the index in the user's history at which the call began
   */
  private record Call(String user, String password, int from, Future<AuthenticateResponse> reply) {}

  /**
   * @param until the index in the user's history at which the call ended
   */
  private record Token(Call call, int until, String text) {}

  private final long seed = Long.getLong("fuzz.seed", new Random().nextLong());
  private final Random random = new Random(seed);

  /** Each user's password after each revocation. */
  private final Map<String, List<String>> history = new HashMap<>();

  /** Reused, as by an administrator who sends hashes: an old hash must revive no token. */
  private final Map<String, String> hashes = new HashMap<>();

  private final List<Call> calls = new ArrayList<>();
  private final Deque<Token> tokens = new ArrayDeque<>();
  @AutoClose private SteppedLogIns member;
  private int granted;

  @ParameterizedTest
  @CsvSource({"SIMPLE, false", "SIMPLE, true", "JWT, false"})
  void onlyThePasswordOfTheMomentGivesATokenAndOnlyARevocationEndsIt(Tokens kind, boolean etcdLog)
      throws Exception {
    System.out.println("-Dfuzz.seed=" + seed);
    member = new SteppedLogIns(kind, true);
    member.etcdLog = etcdLog;
    PASSWORDS.forEach(password -> hashes.put(password, member.authority().hash(password)));
    USERS.forEach(user -> history.put(user, new ArrayList<>(List.of(DELETED))));
    for (int i = 0; i < 5_000 * Integer.getInteger("fuzz.scale", 1); i++) {
      act(pick(USERS), pick(PASSWORDS));
      check();
      if (i % 250 == 0) { // behind a long backlog, nearly every log-in would meet a revocation
        finishCalls();
      }
    }
    finishCalls();
    assertTrue(granted > 20, "only " + granted + " tokens");
  }

  private void finishCalls() throws InterruptedException {
    while (member.step()) {
      check();
    }
    assertEquals(List.of(), calls);
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private int now(String user) {
    return history.get(user).size() - 1;
  }

  private String passwordOf(String user) {
    return history.get(user).get(now(user));
  }

  private void act(String user, String password) {
    switch (random.nextInt(30)) {
      case 0 -> revoke(user, password);
      case 1 -> member.changePassword("root", hashes.get(password));
      case 2, 3, 4 -> calls.add(new Call(user, password, now(user), member.logIn(user, password)));
      case 5 -> {
        if (random.nextInt(4) == 0) {
          member.services.tick();
        } else if (random.nextBoolean() && !calls.isEmpty()) {
          calls.remove(random.nextInt(calls.size())).reply().cancel(true);
        }
      }
      default -> SteppedLogIns.step(pick(List.of(member.reads, member.tasks, member.entries)));
    }
  }

  private void revoke(String user, String password) {
    int choice = random.nextInt(6);
    if (passwordOf(user).equals(DELETED)) {
      member.addUser(user, hashes.get(password));
      history.get(user).add(password);
    } else if (choice == 0) {
      member.change(() -> member.users.deleteUser(user));
      history.get(user).add(DELETED);
    } else if (choice == 1) {
      member.change(member.users::disable);
      member.change(member.users::enable);
      USERS.forEach(each -> history.get(each).add(passwordOf(each)));
    } else {
      member.changePassword(user, hashes.get(password));
      history.get(user).add(password);
    }
  }

  private void check() throws InterruptedException {
    for (Call call : List.copyOf(calls)) {
      if (call.reply().isDone()) {
        calls.remove(call);
        checkAnswer(call);
      }
    }
    while (tokens.size() > 10) {
      tokens.removeFirst();
    }
    tokens.forEach(this::checkToken);
  }

  private void checkAnswer(Call call) throws InterruptedException {
    List<String> during = history.get(call.user()).subList(call.from(), now(call.user()) + 1);
    try {
      tokens.add(new Token(call, now(call.user()), call.reply().get().getToken()));
      assertTrue(during.contains(call.password()), () -> call + " was admitted");
      granted++;
    } catch (ExecutionException e) {
      String error = Status.fromThrowable(e).getDescription();
      if (EtcdError.AUTH_OLD_REVISION.text().equals(error)) {
        assertTrue(during.size() > 1, () -> call + " gave up without a revocation");
      } else {
        assertEquals(EtcdError.AUTH_FAILED.text(), error);
        assertFalse(during.stream().allMatch(call.password()::equals), () -> call + " was refused");
      }
    }
  }

  private void checkToken(Token token) {
    String user = token.call().user();
    AuthSnapshot users = member.users.snapshot();
    Caller caller = member.authority().identify(new Credentials(token.text(), null), users);
    if (new Caller(user, users.revision()).equals(caller)) {
      assertEquals(now(user), token.until(), () -> token + " has outlived a revocation");
      assertEquals(passwordOf(user), token.call().password(), token::toString);
    } else {
      assertNotEquals(now(user), token.call().from(), () -> token + " ended without a revocation");
    }
  }
}
