package dev.balsa.server.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.Auth;
import dev.balsa.client.BalsaClient;
import dev.balsa.client.KeyRange;
import dev.balsa.client.MapCache;
import dev.balsa.client.NotAllowedException;
import dev.balsa.client.ValueCodec;
import dev.balsa.client.Watch;
import dev.balsa.client.WatchIterator;
import dev.balsa.client.recipes.KeyRangeCache;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.programs.Eventually;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a client's watches and caches see when users and roles change. */
class RevokedWatchTest {

  private static final KeyRange APP = KeyRange.prefix("app/");
  private static final Auth.Grant READ = new Auth.Grant(Auth.Access.READ, APP);

  @AutoClose private BalsaClient root;
  @AutoClose private BalsaClient ann;
  @AutoClose private EmbeddedBalsa balsa;

  /** Starts a member with the users root and ann, before authentication is enabled. */
  private void start(EmbeddedBalsa.Builder builder) {
    balsa = builder.flag("bcrypt-cost", "4").start();
    Auth auth = balsa.client().auth();
    for (String user : List.of("root", "ann")) {
      auth.addUser(user, "old").await();
      auth.addRole(user).await();
      auth.grantRole(user, user).await();
    }
    auth.allow("ann", READ).await();
    root = balsa.clientBuilder().user("root", "old").build();
    ann = balsa.clientBuilder().user("ann", "old").build();
  }

  private static WatchIterator watch(BalsaClient client) {
    WatchIterator watch = client.watches().iterate(Watch.range(APP));
    watch.watcher().started().await();
    return watch;
  }

  private void assertDelivers(WatchIterator watch, String key) {
    root.kv().put(key, "").await();
    assertEquals(key, watch.next().events().get(0).keyText());
  }

  @Test
  void theWatchAndTheCachesOfADeletedUserEndAndSayWhy() {
    start(EmbeddedBalsa.builder());
    root.auth().enable().await();
    List<String> seen = new CopyOnWriteArrayList<>();
    try (WatchIterator watch = watch(ann);
        KeyRangeCache keys = KeyRangeCache.follow(ann, APP);
        MapCache<String> records = ann.kv().map("app/", ValueCodec.text()).cache().await()) {
      keys.listen((key, before, after) -> seen.add(key.toString()));
      assertDelivers(watch, "app/before");
      Eventually.until("the caches", () -> !seen.isEmpty() && records.get("before").isPresent());

      root.auth().deleteUser("ann").await();
      long revision = root.kv().put("app/after", "").await().revision();

      String error = assertThrows(NotAllowedException.class, watch::next).getMessage();
      assertTrue(error.contains("permission denied"), error);
      assertInstanceOf(
          NotAllowedException.class,
          assertThrows(CompletionException.class, keys.ended().toCompletableFuture()::join)
              .getCause());
      assertThrows(NotAllowedException.class, () -> keys.get("app/before"));
      assertEquals(1, seen.size(), seen::toString);
      assertThrows(NotAllowedException.class, () -> records.awaitRevision(revision).await());
      assertThrows(NotAllowedException.class, () -> records.get("before"));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"simple", "jwt"})
  void aWatchGoesOnWhileItsUserKeepsThePermissionAndThePassword(
      String tokens, @TempDir Path directory) throws Exception {
    Path key = Files.writeString(directory.resolve("key"), "k".repeat(64));
    String jwt = "jwt,sign-method=HS256,priv-key=" + key;
    start(EmbeddedBalsa.builder().flag("auth-token", tokens.equals("jwt") ? jwt : tokens));
    Auth auth = root.auth();
    try (WatchIterator watch = watch(ann)) {
      auth.enable().await();
      assertDelivers(watch, "app/enabled");
      for (int i = 0; i < 10; i++) {
        auth.addUser("bob", "old").await();
        auth.grantRole("bob", "ann").await();
        auth.changePassword("bob", "new").await();
        auth.allow("ann", new Auth.Grant(Auth.Access.READ, KeyRange.prefix("x" + i))).await();
        auth.deleteUser("bob").await();
      }
      assertDelivers(watch, "app/others");
      auth.disable().await();
      auth.enable().await();
      assertDelivers(watch, "app/again");
      auth.changePassword("ann", "old").await(); // her client logs in again, and resumes
      assertDelivers(watch, "app/password");

      auth.changePassword("ann", "new").await();
      root.kv().put("app/after", "").await();
      String error = assertThrows(NotAllowedException.class, watch::next).getMessage();
      assertTrue(error.contains("authentication failed"), error);
    }
  }

  @Test
  void enablingAuthenticationEndsTheWatchOfAClientWithoutAUser() {
    start(EmbeddedBalsa.builder());
    try (WatchIterator watch = watch(balsa.client())) {
      root.auth().enable().await();
      root.kv().put("app/after", "").await();
      String error = assertThrows(NotAllowedException.class, watch::next).getMessage();
      assertTrue(error.contains("user name is empty"), error);
    }
  }

  @Test
  void withTheFlagOffAWatchOutlivesItsUserAsInEtcd() {
    start(EmbeddedBalsa.builder().flag("balsa-recheck-watches", "false"));
    root.auth().enable().await();
    try (WatchIterator watch = watch(ann)) {
      root.auth().deleteUser("ann").await();
      assertDelivers(watch, "app/after");
    }
  }
}
