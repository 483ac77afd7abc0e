package dev.balsa.server.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.Auth;
import dev.balsa.client.BalsaClient;
import dev.balsa.client.KeyRange;
import dev.balsa.client.NotAllowedException;
import dev.balsa.client.Watch;
import dev.balsa.client.WatchIterator;
import dev.balsa.embedded.EmbeddedBalsa;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a client sees when its user is deleted. */
class RevokedWatchTest {

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aWatchOutlivesANewPasswordAndWithoutTheFlagAlsoItsUser(boolean rechecks) {
    EmbeddedBalsa.Builder builder = EmbeddedBalsa.builder().flag("bcrypt-cost", "4");
    try (EmbeddedBalsa balsa =
        (rechecks ? builder.flag("balsa-recheck-watches", "true") : builder).start()) {
      Auth auth = balsa.client().auth();
      for (String user : List.of("root", "ann")) {
        auth.addUser(user, "old").await();
        auth.addRole(user).await();
        auth.grantRole(user, user).await();
      }
      auth.allow("ann", new Auth.Grant(Auth.Access.READ, KeyRange.prefix("app/"))).await();
      auth.enable().await();
      try (BalsaClient root = balsa.clientBuilder().user("root", "old").build();
          BalsaClient ann = balsa.clientBuilder().user("ann", "old").build();
          WatchIterator watch = ann.watches().iterate(Watch.prefix("app/"))) {
        watch.watcher().started().await();
        root.auth().changePassword("ann", "new").await();
        root.kv().put("app/before", "").await();
        assertEquals("app/before", watch.next().events().get(0).keyText());
        root.auth().deleteUser("ann").await();
        root.kv().put("app/after", "").await();
        if (rechecks) {
          String error = assertThrows(NotAllowedException.class, watch::next).getMessage();
          assertTrue(error.contains("permission denied"), error);
        } else {
          assertEquals("app/after", watch.next().events().get(0).keyText());
        }
      }
    }
  }
}
