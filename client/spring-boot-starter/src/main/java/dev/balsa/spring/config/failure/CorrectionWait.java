package dev.balsa.spring.config.failure;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Watch;
import dev.balsa.client.WatchEvent;
import dev.balsa.client.WatchListener;
import dev.balsa.client.Watcher;
import dev.balsa.spring.config.imports.Redaction;
import dev.balsa.spring.config.imports.StorePropertySource;
import dev.balsa.spring.embedded.MemberHolder;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Keeps an application's member running after a failed start that a stored value may have caused.
 * Otherwise each restart would take a voter away, until no store is left to correct the value in.
 *
 * <p>The application does not start with a default in place of the value: its jobs and consumers
 * would work with that whether it reports ready or not.
 */
record CorrectionWait(MemberHolder member, StoredCause cause) {

  /** Returns when the configuration has changed; at once if the store cannot be the cause. */
  void await() {
    // Devtools restart on a thread of this name, and only once the failed start has ended.
    if (Thread.currentThread().getName().equals("restartedMain") || !cause.isPossible()) {
      return;
    }
    member.openPorts();
    CompletableFuture<Void> changed = new CompletableFuture<>();
    WatchListener onChange =
        batch -> {
          if (!batch.events().stream().allMatch(CorrectionWait::keepsTheValue)) {
            changed.complete(null);
          }
        };
    List<BalsaClient> clients = new ArrayList<>();
    try {
      for (StorePropertySource source : cause.sources()) {
        BalsaClient client = source.connect();
        clients.add(client);
        Watch since = Watch.prefix(source.prefix()).fromRevision(source.seenRevision() + 1);
        Watcher watcher = client.watches().listen(since.withPrevious(), onChange);
        var unused = watcher.ended().whenComplete((end, why) -> changed.complete(null));
      }
      member.runUntil(changed, message(cause.suspects()));
    } finally {
      clients.forEach(BalsaClient::close);
    }
  }

  /** Such a write corrects nothing, and an application may make it at every start. */
  private static boolean keepsTheValue(WatchEvent event) {
    return event.isPut()
        && event.previous().filter(old -> old.value().equals(event.kv().value())).isPresent();
  }

  private String message(Set<String> suspects) {
    return "the application cannot start with its configuration: %s%s. If a stored value is the cause, correct its key below %s with balsactl; this start then ends, and the next one reads the new value"
        .formatted(
            Redaction.reason(cause.start().getException()),
            suspects.isEmpty() ? "" : " (see " + String.join(", ", suspects) + ")",
            String.join(" or ", cause.sources().stream().map(each -> each.prefix()).toList()));
  }
}
