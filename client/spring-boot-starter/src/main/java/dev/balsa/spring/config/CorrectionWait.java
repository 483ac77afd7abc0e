package dev.balsa.spring.config;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Watch;
import dev.balsa.client.Watcher;
import dev.balsa.spring.embedded.MemberHolder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.beans.TypeMismatchException;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.validation.BindValidationException;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.convert.ConversionFailedException;
import org.springframework.util.PlaceholderResolutionException;

/**
 * Keeps an application's member running after its start has failed on the stored configuration.
 * Otherwise each restart would take a voter away, until no store is left to correct the value in.
 *
 * <p>The application does not start with a default in place of the value: its jobs and consumers
 * would work with that whether it reports ready or not.
 *
 * @param sources the imports from that member
 */
record CorrectionWait(MemberHolder member, List<StorePropertySource> sources) {

  /** A chain of causes may be circular. */
  private static final int MAX_CAUSES = 50;

  /** Returns when the configuration has changed; at once if that cannot end this failure. */
  void await(Throwable failure) {
    List<Throwable> causes =
        Stream.iterate(failure, Objects::nonNull, Throwable::getCause).limit(MAX_CAUSES).toList();
    Throwable reason = causes.stream().filter(this::mayBeStored).findFirst().orElse(null);
    if (reason == null || sources.stream().allMatch(CorrectionWait::wasNeverWritten)) {
      return;
    }
    CompletableFuture<Void> changed = new CompletableFuture<>();
    List<BalsaClient> clients = new ArrayList<>();
    try {
      for (StorePropertySource source : sources) {
        BalsaClient client = source.resource().connect();
        clients.add(client);
        Watch since =
            Watch.prefix(source.resource().prefix).fromRevision(source.firstRevision() + 1);
        Watcher watcher = client.watches().listen(since, batch -> changed.complete(null));
        var unused = watcher.ended().whenComplete((end, why) -> changed.complete(null));
      }
      member.runUntil(changed, message(reason));
    } finally {
      clients.forEach(BalsaClient::close);
    }
  }

  /**
   * Such a store, as in a test or at a first deployment, is not the cause and has nothing to lose.
   */
  private static boolean wasNeverWritten(StorePropertySource source) {
    return source.firstRevision() == 1;
  }

  private String message(Throwable reason) {
    Throwable deepest = NestedExceptionUtils.getMostSpecificCause(reason);
    List<String> holders = holdersOfTheUnconverted(reason);
    return "the application cannot start with its configuration: %s%s%s. Its member keeps running, so that you can correct a key below %s with balsactl; the start then ends, and the next one reads the new value"
        .formatted(
            reason.getMessage(),
            reason.getCause() == null ? "" : ": " + deepest.getMessage(),
            holders.isEmpty() ? "" : " (see " + String.join(", ", holders) + ")",
            sources.stream()
                .map(each -> each.resource().prefix)
                .collect(Collectors.joining(" or ")));
  }

  /** Whether a stored value, or a missing one, may be the cause. */
  private boolean mayBeStored(Throwable failure) {
    if (failure instanceof BindException bind) {
      ConfigurationProperty property = bind.getProperty();
      return property == null
          || bind.getCause() instanceof BindValidationException
          || property.getOrigin() instanceof Properties.StoreKey
          || String.valueOf(property.getValue()).contains("${");
    }
    return !holdersOfTheUnconverted(failure).isEmpty()
        || failure instanceof PlaceholderResolutionException
        || failure instanceof Properties.MalformedFileException
        || (failure instanceof IllegalStateException && changesTheMember());
  }

  /** The member has started before the import, so such a property is refused. */
  private boolean changesTheMember() {
    return sources.stream()
        .flatMap(source -> Arrays.stream(source.getPropertyNames()))
        .anyMatch(name -> name.startsWith("balsa.embedded."));
  }

  /**
   * A failed conversion, as for {@code @Value}, has only the text, which may be made of several.
   */
  private List<String> holdersOfTheUnconverted(Throwable failure) {
    Object text =
        failure instanceof TypeMismatchException mismatch
            ? mismatch.getValue()
            : failure instanceof ConversionFailedException conversion
                ? conversion.getValue()
                : null;
    return text == null
        ? List.of()
        : sources.stream()
            .flatMap(
                source ->
                    Arrays.stream(source.getPropertyNames())
                        .filter(name -> isPartOf(source.getProperty(name), text.toString())))
            .toList();
  }

  private static boolean isPartOf(Object stored, String text) {
    String part = String.valueOf(stored);
    return part.isEmpty() ? text.isEmpty() : text.contains(part);
  }
}
