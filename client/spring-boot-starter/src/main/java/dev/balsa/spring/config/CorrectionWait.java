package dev.balsa.spring.config;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Watch;
import dev.balsa.client.WatchEvent;
import dev.balsa.client.WatchListener;
import dev.balsa.client.Watcher;
import dev.balsa.spring.embedded.MemberHolder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.validation.BindValidationException;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.util.PlaceholderResolutionException;

/**
 * Keeps an application's member running after a start that used stored values has failed. Any code
 * may have read them, so the type of the exception does not matter. Otherwise each restart would
 * take a voter away, until no store is left to correct the value in.
 *
 * <p>The application does not start with a default in place of the value: its jobs and consumers
 * would work with that whether it reports ready or not.
 *
 * @param sources the imports from that member
 */
record CorrectionWait(MemberHolder member, List<StorePropertySource> sources) {

  /** A chain of causes may be circular. */
  private static final int MAX_CAUSES = 50;

  /** Lets the member of a failed application wait when the beans are gone, before it stops. */
  static void arrange(ConfigurableEnvironment environment, Throwable failure) {
    List<StorePropertySource> sources =
        OpenSources.in(environment).map(OpenSources::all).orElse(List.of());
    MemberHolder.ofImports(environment)
        .ifPresent(
            member -> member.beforeStop(() -> new CorrectionWait(member, sources).await(failure)));
  }

  /** Returns when the configuration has changed; at once if the store cannot be the cause. */
  private void await(Throwable failure) {
    if (sources.stream()
        .noneMatch(each -> each.firstRevisionWithKeys() > 0 || mayLackKey(each, failure))) {
      return;
    }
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
        BalsaClient client = source.resource().connect();
        clients.add(client);
        long seen = Math.max(source.firstRevision(), source.firstRevisionWithKeys());
        Watch since = Watch.prefix(source.resource().prefix).fromRevision(seen + 1);
        Watcher watcher = client.watches().listen(since.withPrevious(), onChange);
        var unused = watcher.ended().whenComplete((end, why) -> changed.complete(null));
      }
      member.runUntil(changed, message(failure));
    } finally {
      clients.forEach(BalsaClient::close);
    }
  }

  /** Such a write corrects nothing, and an application may make it at every start. */
  private static boolean keepsTheValue(WatchEvent event) {
    return event.isPut()
        && event.previous().filter(old -> old.value().equals(event.kv().value())).isPresent();
  }

  /**
   * Whether a property is missing because the last key of an import may have been deleted. A store
   * that is still at revision 1 has never had one.
   */
  private static boolean mayLackKey(StorePropertySource empty, Throwable failure) {
    return empty.firstRevision() != 1
        && causes(failure)
            .anyMatch(
                cause ->
                    cause instanceof PlaceholderResolutionException
                        || cause instanceof BindValidationException
                        || (cause instanceof BindException bind
                            && (bind.getProperty() == null
                                || String.valueOf(bind.getProperty().getValue()).contains("${"))));
  }

  private static Stream<Throwable> causes(Throwable failure) {
    return Stream.iterate(failure, Objects::nonNull, Throwable::getCause).limit(MAX_CAUSES);
  }

  private String message(Throwable failure) {
    String reason =
        causes(failure)
            .map(cause -> Objects.requireNonNullElseGet(cause.getMessage(), cause::toString))
            .reduce("", (outer, inner) -> outer.contains(inner) ? outer : outer + ": " + inner);
    List<String> suspects = sources.stream().flatMap(each -> quotedIn(reason, each)).toList();
    return "the application cannot start with its configuration%s%s. If a stored value is the cause, correct its key below %s with balsactl; this start then ends, and the next one reads the new value"
        .formatted(
            reason,
            suspects.isEmpty() ? "" : " (see " + String.join(", ", suspects) + ")",
            sources.stream()
                .map(each -> each.resource().prefix)
                .collect(Collectors.joining(" or ")));
  }

  /** Returns the properties whose values a message quotes: a parser does not know their names. */
  private static Stream<String> quotedIn(String message, StorePropertySource source) {
    return Arrays.stream(source.getPropertyNames())
        .filter(
            name ->
                Stream.of("'", "\"")
                    .anyMatch(quote -> message.contains(quote + source.getProperty(name) + quote)));
  }
}
