package dev.balsa.spring.config;

import dev.balsa.spring.config.imports.StorePropertySource;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * The defaults that beans keep although an optional import has been read after their creation.
 * Later changes never count, because they reach all instances together. Thread-safe.
 *
 * <p>Only a restart replaces them, so the instance fails its probes. It does not exit by itself,
 * because it may have a voter, and nothing may be there to start it again.
 */
final class KeptDefaults {

  private static final System.Logger LOG = System.getLogger(KeptDefaults.class.getName());

  private final ConfigurableApplicationContext context;
  private final BeanRebinder beans;

  /** What each {@code @Value} and each lookup by name resolved to at the start, by its text. */
  private volatile Map<String, String> injected = Map.of();

  private final CompletableFuture<Set<String>> atFirstRead = new CompletableFuture<>();

  private final AtomicBoolean acceptsTraffic = new AtomicBoolean();

  KeptDefaults(ConfigurableApplicationContext context, BeanRebinder beans) {
    this.context = context;
    this.beans = beans;
  }

  /** Call it when the beans exist, before they follow the imports that the start could not read. */
  void beforeFollowing(List<StorePropertySource> late) {
    if (!late.isEmpty()) {
      Stream<String> lookups =
          late.stream().flatMap(StorePropertySource::missedByCode).map(name -> "${" + name + "}");
      Stream<String> texts =
          Stream.concat(new ValueCheck(context.getBeanFactory()).texts(), lookups).distinct();
      injected = texts.collect(Collectors.toUnmodifiableMap(text -> text, this::resolve));
    }
  }

  /** Call it when the beans follow those imports. */
  void afterFollowing(List<StorePropertySource> late) {
    var unused =
        CompletableFuture.allOf(
                late.stream().map(StorePropertySource::read).toArray(CompletableFuture<?>[]::new))
            .thenRun(
                () ->
                    atFirstRead.complete(
                        late.isEmpty() ? Set.of() : outdated().collect(Collectors.toSet())));
  }

  /** Completes when all imports have been read, and {@link #names} is known. */
  CompletableFuture<?> known() {
    return atFirstRead;
  }

  /** The properties that the beans did not take at the first read, and still have not. */
  List<String> names() {
    Set<String> kept = atFirstRead.getNow(Set.of());
    return kept.isEmpty()
        ? List.of()
        : outdated().filter(kept::contains).distinct().sorted().toList();
  }

  /**
   * Call it when Spring Boot has reported the application ready, which overrides earlier states.
   */
  void acceptsTraffic() {
    acceptsTraffic.set(true);
  }

  /** Fails the probes of a running application that keeps defaults. */
  void requestRestartIfNeeded() {
    List<String> kept = names();
    if (!kept.isEmpty() && acceptsTraffic.getAndSet(false)) {
      LOG.log(
          System.Logger.Level.ERROR,
          "the application needs a restart, and fails its probes: it started before its"
              + " configuration could be read, and keeps the defaults of "
              + kept);
      AvailabilityChangeEvent.publish(context, ReadinessState.REFUSING_TRAFFIC);
      AvailabilityChangeEvent.publish(context, LivenessState.BROKEN);
    }
  }

  private Stream<String> outdated() {
    return Stream.concat(
        Stream.concat(beans.pendingRestart(), beans.rejected()),
        injected.keySet().stream().filter(text -> !resolve(text).equals(injected.get(text))));
  }

  private String resolve(String text) {
    try {
      return context.getEnvironment().resolvePlaceholders(text);
    } catch (IllegalArgumentException circular) { // ValueCheck reports it
      return text;
    }
  }
}
