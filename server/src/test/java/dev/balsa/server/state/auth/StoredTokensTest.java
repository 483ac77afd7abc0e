package dev.balsa.server.state.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.api.AuthUserAddRequest;
import dev.balsa.api.AuthUserChangePasswordRequest;
import dev.balsa.mvcc.Store;
import dev.balsa.mvcc.StoreConfig;
import dev.balsa.mvcc.backend.MemoryBackend;
import dev.balsa.server.platform.env.Clock;
import dev.balsa.server.state.command.TokenUsesProto.TokenUse;
import dev.balsa.server.state.command.TokenUsesProto.TokenUses;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A restart neither ends a simple token nor brings one back. */
class StoredTokensTest {
  private static final String TOKEN = "abcdefghijklmnop.7";

  @AutoClose private final Store store = Store.open(new MemoryBackend(), StoreConfig.DEFAULT);
  private long seconds;
  private final Started first = new Started();

  /** A member that has just read the store. */
  private final class Started implements Clock {
    final TokenProvider tokens = AuthConfig.DEFAULT.tokens().create(this, new Random(1));
    final AuthState auth = AuthState.load(store, tokens);

    @Override
    public long nanoTime() {
      return TimeUnit.SECONDS.toNanos(seconds);
    }

    @Override
    public long wallMillis() {
      return TimeUnit.SECONDS.toMillis(seconds);
    }

    boolean accepts(String token) {
      return new Authority(auth, tokens, 4, new Random(1))
              .identify(new Credentials(token, null), auth.snapshot())
          != null;
    }
  }

  @BeforeEach
  void aliceLogsIn() {
    store.beginBatch();
    for (String name : List.of("root", "alice")) {
      assertNull(
          first.auth.addUser(
              AuthUserAddRequest.newBuilder().setName(name).setHashedPassword("b2xk").build(), 1));
      assertNull(first.auth.addRole(name));
      assertNull(first.auth.grantRole(name, name));
    }
    assertNull(first.auth.enable());
    logIn(TOKEN);
  }

  private void logIn(String token) {
    List<TokenUse> uses = first.tokens.usesOfLogIn("alice", token);
    first.auth.recordUses(report(uses));
    assertNull(first.auth.logIn("alice", token, uses));
  }

  private TokenUses report(List<TokenUse> uses) {
    return TokenUses.newBuilder()
        .setAuthRevision(first.auth.snapshot().revision())
        .addAllUses(uses)
        .build();
  }

  @Test
  void aTokenLastsItsTtlFromTheLastReportedUse() {
    seconds = 200;
    assertTrue(first.accepts(TOKEN));
    first.auth.recordUses(report(first.auth.takeUses()));
    seconds = 500;
    assertTrue(new Started().accepts(TOKEN));
    seconds = 501;
    assertFalse(new Started().accepts(TOKEN));
  }

  @Test
  void aTokenInConstantUseIsReportedEveryHalfMinute() {
    int reports = 0;
    for (; seconds < 100; seconds++) {
      assertTrue(first.accepts(TOKEN));
      reports += first.auth.takeUses().size();
    }
    assertEquals(3, reports);
  }

  @ParameterizedTest
  @CsvSource({"200, 299, 1", "200, 301, 0", "900, 901, 0"})
  void aMemberThatAppliesALogInLateReportsOnlyUsesBeforeItsExpiry(
      long applied, long used, int reports) {
    Started late = appliesTheLogInAt(applied);
    seconds = used;
    assertTrue(late.accepts(TOKEN)); // for all it knows, its clock is ahead
    assertEquals(reports, late.auth.takeUses().size());
  }

  @Test
  void aLateMemberReportsATokenThatOthersHaveKeptValid() {
    seconds = 200;
    assertTrue(first.accepts(TOKEN));
    Started late = appliesTheLogInAt(400);
    late.auth.recordUses(report(first.auth.takeUses()));
    assertTrue(late.accepts(TOKEN));
    assertEquals(1, late.auth.takeUses().size());
  }

  private Started appliesTheLogInAt(long time) {
    seconds = 0;
    List<TokenUse> logIn = first.tokens.usesOfLogIn("alice", TOKEN);
    Started late = new Started();
    seconds = time;
    assertNull(late.auth.logIn("alice", TOKEN, logIn));
    return late;
  }

  @Test
  void aClockThatWasFarAheadDoesNotMakeATokenLast() {
    seconds = -301;
    assertFalse(new Started().accepts(TOKEN));
  }

  @ParameterizedTest
  @ValueSource(strings = {"password", "user", "disable"})
  void noRestartSnapshotOrLateReportUndoesARevocation(String change) {
    seconds = 100;
    Started lagging = new Started();
    assertTrue(lagging.accepts(TOKEN));
    TokenUses late = report(lagging.auth.takeUses());
    assertEquals(1, late.getUsesCount());
    Caller signed = new Caller("alice", first.auth.snapshot().revision());
    assertTrue(lagging.auth.isUnrevoked(signed));

    var password =
        AuthUserChangePasswordRequest.newBuilder().setName("alice").setHashedPassword("bmV3");
    assertNull(
        switch (change) {
          case "password" -> first.auth.changePassword(password.build(), 2);
          case "user" -> first.auth.deleteUser("alice");
          default -> first.auth.disable();
        });
    assertNull(first.auth.enable());
    first.auth.recordUses(late);
    lagging.auth.reload();

    for (Started member : List.of(first, lagging, new Started())) {
      assertFalse(member.accepts(TOKEN));
      assertFalse(member.auth.isUnrevoked(signed));
    }
  }

  @Test
  void tokensOutliveARoleOfTheirUserWhileTheStoreChangesAsInEarlierReleases() {
    Caller signed = new Caller("alice", first.auth.snapshot().revision());
    assertNull(first.auth.deleteRole("alice"));
    assertTrue(first.accepts(TOKEN));
    assertTrue(first.auth.isUnrevoked(signed));
    assertFalse(new Started().accepts(TOKEN));

    seconds = 31;
    assertTrue(first.accepts(TOKEN));
    first.auth.recordUses(report(first.auth.takeUses()));
    assertTrue(new Started().accepts(TOKEN));
  }

  @Test
  void aRestoreEndsAllTokens() {
    TokenTable.deleteFrom(store);
    assertFalse(new Started().accepts(TOKEN));
  }

  @Test
  void aFullTableDropsTheOldestTokenWhichStaysValidInMemory() {
    seconds = 1;
    for (int i = 0; i < TokenTable.MAX_TOKENS; i++) {
      logIn("token" + i);
    }
    Started restarted = new Started();
    assertTrue(restarted.accepts("token0"));
    assertFalse(restarted.accepts(TOKEN));
    assertTrue(first.accepts(TOKEN));
  }
}
