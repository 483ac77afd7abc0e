package dev.balsa.spring.config;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Watch;
import dev.balsa.client.WatchEvent;
import dev.balsa.client.WatchListener;
import dev.balsa.client.Watcher;
import dev.balsa.spring.embedded.MemberHolder;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * Keeps an application's member running after a start that a stored value can have failed.
 * Otherwise each restart would take a voter away, until no store is left to correct the value in.
 *
 * <p>The application does not start with a default in place of the value: its jobs and consumers
 * would work with that whether it reports ready or not.
 *
 * @param sources the imports from that member
 */
record CorrectionWait(MemberHolder member, List<StorePropertySource> sources) {

  /**
   * Lets the member of a failed application wait before it stops, if the store can be the cause.
   *
   * @param context null if the start has failed before there was one
   */
  static void arrange(
      ConfigurableEnvironment environment,
      ConfigurableApplicationContext context,
      Throwable failure) {
    List<StorePropertySource> sources =
        OpenSources.in(environment).map(OpenSources::all).orElse(List.of());
    StoredCause cause =
        new StoredCause(
            sources,
            context == null ? environment : context.getEnvironment(),
            context instanceof GenericApplicationContext generic ? generic.getBeanFactory() : null);
    MemberHolder.ofImports(environment)
        .ifPresent(
            member ->
                member.beforeStop(() -> new CorrectionWait(member, sources).await(cause, failure)));
  }

  /** Returns when the configuration has changed; at once if the store cannot be the cause. */
  private void await(StoredCause cause, Throwable failure) {
    if (!cause.isPossible(failure)) {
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
      for (StorePropertySource source : sources) {
        BalsaClient client = source.connection().connect();
        clients.add(client);
        long seen = Math.max(source.firstRevision(), source.firstRevisionWithKeys());
        Watch since = Watch.prefix(source.connection().prefix()).fromRevision(seen + 1);
        Watcher watcher = client.watches().listen(since.withPrevious(), onChange);
        var unused = watcher.ended().whenComplete((end, why) -> changed.complete(null));
      }
      member.runUntil(changed, message(failure, cause.suspects(failure)));
    } finally {
      clients.forEach(BalsaClient::close);
    }
  }

  /** Such a write corrects nothing, and an application may make it at every start. */
  private static boolean keepsTheValue(WatchEvent event) {
    return event.isPut()
        && event.previous().filter(old -> old.value().equals(event.kv().value())).isPresent();
  }

  private String message(Throwable failure, List<String> suspects) {
    String reason =
        StoredCause.causes(failure)
            .map(cause -> Objects.requireNonNullElseGet(cause.getMessage(), cause::toString))
            .reduce("", (outer, inner) -> outer.contains(inner) ? outer : outer + ": " + inner);
    return "the application cannot start with its configuration%s%s. If a stored value is the cause, correct its key below %s with balsactl; this start then ends, and the next one reads the new value"
        .formatted(
            reason,
            suspects.isEmpty() ? "" : " (see " + String.join(", ", suspects) + ")",
            sources.stream()
                .map(each -> each.connection().prefix())
                .collect(Collectors.joining(" or ")));
  }
}
