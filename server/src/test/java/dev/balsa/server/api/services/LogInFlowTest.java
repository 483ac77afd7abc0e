package dev.balsa.server.api.services;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.api.AuthenticateResponse;
import dev.balsa.server.api.services.SteppedLogIns.Tokens;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.auth.Caller;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Log-ins and tokens in a storm, and while an administrator works. */
class LogInFlowTest {
  private static final int PROCESSORS = Runtime.getRuntime().availableProcessors();

  @AutoClose private SteppedLogIns member;
  private String hash;

  private void start(Tokens kind) throws IOException {
    member = new SteppedLogIns(kind, true);
    hash = member.authority().hash("secret");
    member.addUser("alice", hash);
    member.change(() -> member.users.grantRole("alice", "root"));
  }

  private String token(String user, String password) throws Exception {
    return member.finish(member.logIn(user, password)).getToken();
  }

  private List<Future<AuthenticateResponse>> wrongLogInsOfOtherUsers() {
    List<Future<AuthenticateResponse>> calls = new ArrayList<>();
    for (int i = 0; i < 20 + PROCESSORS; i++) {
      member.addUser("user" + i, hash);
      calls.add(member.logIn("user" + i, "wrong"));
    }
    return calls;
  }

  @Test
  void aLogInThatHasBeenCheckedIsSignedAheadOfTheWaitingChecks() throws Exception {
    start(Tokens.JWT);
    Future<AuthenticateResponse> first = member.logIn("alice", "secret");
    List<Future<AuthenticateResponse>> later = wrongLogInsOfOtherUsers();
    member.finish(first);
    long ahead = later.stream().filter(Future::isDone).count();
    assertTrue(ahead <= PROCESSORS, ahead + " checks went first");
  }

  @ParameterizedTest
  @EnumSource
  void aLogInSucceedsHoweverOftenOtherRolesChange(Tokens kind) throws Exception {
    start(kind);
    Future<AuthenticateResponse> call = member.logIn("alice", "secret");
    while (member.step()) {
      member.addUnrelatedRole();
    }
    assertTrue(member.finish(member.put(member.finish(call).getToken(), "k")).hasHeader());
  }

  @ParameterizedTest
  @EnumSource
  void aTokenOutlivesUnrelatedChangesAndItsEntriesAreThoseOfANewToken(Tokens kind)
      throws Exception {
    start(kind);
    String token = token("alice", "secret");
    member.addUnrelatedRole();
    member.addUser("bob", hash);
    member.changePassword("bob", hash);
    member.change(() -> member.users.deleteUser("bob"));

    assertTrue(member.finish(member.put(token, "k")).hasHeader());
    assertEquals(new Caller("alice", member.users.snapshot().revision()), member.lastCaller);
  }

  @ParameterizedTest
  @EnumSource
  void aTokenHasTheCurrentPermissionsOfItsUser(Tokens kind) throws Exception {
    start(kind);
    String token = token("alice", "secret");
    member.change(() -> member.users.revokeRole("alice", "root"));
    assertEquals(EtcdError.PERMISSION_DENIED.text(), member.errorOf(member.put(token, "k")));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void onlyWithTheCacheDoesARepeatedLogInPassTheWaitingChecks(boolean cached) throws Exception {
    member = new SteppedLogIns(Tokens.SIMPLE, cached);
    hash = member.authority().hash("secret");
    token("root", "root");
    member.services.tick();
    List<Future<AuthenticateResponse>> earlier = wrongLogInsOfOtherUsers();
    token("root", "root");
    assertEquals(!cached, earlier.stream().allMatch(Future::isDone));
  }

  @Test
  void aQuarterOfAMillionUnusedTokensLockNoOneOut() throws Exception {
    start(Tokens.SIMPLE);
    String earlier = token("root", "root");
    for (int i = 0; i < 250_000; i++) {
      member.nanos++;
      member.authority().assignToken("alice", "token" + i);
    }
    for (String token : List.of(earlier, token("root", "root"), token("alice", "secret"))) {
      assertTrue(member.finish(member.put(token, "k")).hasHeader());
    }
  }
}
