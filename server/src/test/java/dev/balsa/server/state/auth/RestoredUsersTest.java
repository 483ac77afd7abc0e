package dev.balsa.server.state.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import com.google.protobuf.ByteString;
import dev.balsa.api.AuthUserAddRequest;
import dev.balsa.api.AuthUserChangePasswordRequest;
import dev.balsa.mvcc.Store;
import dev.balsa.mvcc.StoreConfig;
import dev.balsa.mvcc.backend.MemoryBackend;
import dev.balsa.server.platform.env.Clock;
import dev.balsa.server.platform.errors.EtcdError;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A restored cluster uses auth revisions again that its JSON Web Tokens may name already. */
class RestoredUsersTest implements Clock {
  private static final int TTL_SECONDS = 300;
  private static final int LOST_REVISIONS = 3;

  @AutoClose private final Store store = Store.open(new MemoryBackend(), StoreConfig.DEFAULT);
  private long seconds;
  private AuthState users;
  private Authority authority;

  @ParameterizedTest
  @CsvSource({"300, false", "300, true", "86400, false"})
  void aTokenFromBeforeARestoreEndsWithItsRevisionAndANewOneDoesNot(
      int earlierTtlSeconds, boolean restarts) {
    start(earlierTtlSeconds);
    store.beginBatch();
    var root = AuthUserAddRequest.newBuilder().setName("root").setHashedPassword("b2xk");
    assertNull(users.addUser(root.build(), 1));
    assertNull(users.grantRole("root", "root"));
    assertNull(users.enable());
    long revision = users.snapshot().revision() + LOST_REVISIONS;
    String earlier = authority.tokens().issue("root", revision, "");

    start(TTL_SECONDS);
    var change = AuthUserChangePasswordRequest.newBuilder().setName("root");
    assertNull(users.changePassword(change.setHashedPassword("bmV3").build(), 2));
    if (restarts) {
      start(TTL_SECONDS);
    }
    addRolesUntil(revision);
    String later = authority.tokens().issue("root", revision, "");
    addRolesUntil(revision + 1);

    assertEquals(EtcdError.AUTH_OLD_REVISION, read(earlier));
    assertNull(read(later));
  }

  private void start(int ttlSeconds) {
    seconds += 10;
    TokenProvider tokens =
        FixedJwtKeys.tokens("HS256", new byte[0], new byte[] {'k'}, ttlSeconds)
            .create(this, new Random(1));
    users = AuthState.load(store, tokens);
    authority = new Authority(users, tokens, Passwords.MIN_COST, new Random(1));
  }

  private void addRolesUntil(long revision) {
    for (long next = users.snapshot().revision(); next < revision; next++) {
      assertNull(users.addRole("role" + next));
    }
  }

  private EtcdError read(String token) {
    return authority.check(
        new Credentials(token, null),
        (now, caller) -> now.mayRead(caller, ByteString.copyFromUtf8("k"), ByteString.EMPTY));
  }

  @Override
  public long nanoTime() {
    return TimeUnit.SECONDS.toNanos(seconds);
  }

  @Override
  public long wallMillis() {
    return TimeUnit.SECONDS.toMillis(seconds);
  }
}
