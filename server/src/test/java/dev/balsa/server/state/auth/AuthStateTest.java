package dev.balsa.server.state.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.balsa.api.AuthUserAddRequest;
import dev.balsa.api.AuthUserChangePasswordRequest;
import dev.balsa.mvcc.Store;
import dev.balsa.mvcc.StoreConfig;
import dev.balsa.mvcc.backend.MemoryBackend;
import dev.balsa.programs.Eventually;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AuthStateTest {

  /** Lets another thread run just after a revocation, as far as it can. */
  private static final class OvertakenTokens implements TokenProvider {
    private Thread other;

    @Override
    public String issue(String user, long authRevision, String kept) {
      return kept;
    }

    @Override
    public Caller callerOf(String token, long authRevision) {
      return null;
    }

    @Override
    public void revoke(String user) {
      clear();
    }

    @Override
    public void clear() {
      if (other != null) {
        other.start();
        Eventually.until(
            "the other thread blocks or ends",
            () -> !other.isAlive() || other.getState() == Thread.State.BLOCKED);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"password", "user", "disable"})
  void aLogInWhoseTokenEscapesARevocationSeesTheChange(String change) throws Exception {
    try (Store store = Store.open(new MemoryBackend(), StoreConfig.DEFAULT)) {
      OvertakenTokens tokens = new OvertakenTokens();
      AuthState auth = AuthState.load(store, tokens);
      store.beginBatch();
      for (String name : new String[] {"root", "alice"}) {
        var user = AuthUserAddRequest.newBuilder().setName(name).setHashedPassword("b2xk");
        assertNull(auth.addUser(user.build(), 1));
        assertNull(auth.addRole(name));
        assertNull(auth.grantRole(name, name));
      }
      assertNull(auth.enable());
      FutureTask<Long> seen =
          new FutureTask<>(
              () -> {
                auth.assignToken("alice", "token");
                return auth.snapshot().revision();
              });
      tokens.other = new Thread(seen);

      var password =
          AuthUserChangePasswordRequest.newBuilder().setName("alice").setHashedPassword("bmV3");
      assertNull(
          switch (change) {
            case "password" -> auth.changePassword(password.build(), 2);
            case "user" -> auth.deleteUser("alice");
            default -> auth.disable();
          });
      store.commitBatch(1, 1);

      assertEquals(auth.snapshot().revision(), seen.get());
    }
  }
}
