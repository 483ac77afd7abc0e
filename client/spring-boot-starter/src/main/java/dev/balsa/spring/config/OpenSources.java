package dev.balsa.spring.config;

import dev.balsa.spring.embedded.DefaultProperties;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.core.env.ConfigurableEnvironment;

/** The imports of an application, which a refresh of its configuration uses again. */
final class OpenSources {

  /**
   * The property with this object, through which {@link FailedStartListener} and {@link
   * StoreResolver} find each other: Spring Boot creates both, and for each application anew.
   */
  static final String PROPERTY = "balsa.open-sources";

  private final List<StoreImport> imports = new CopyOnWriteArrayList<>();

  /** Those of the imports, and any whose content has failed the start. */
  private final List<StorePropertySource> sources = new CopyOnWriteArrayList<>();

  /** Receives the changes of sources that a refresh adds; null until the application has beans. */
  private volatile Consumer<Set<String>> listener;

  private volatile boolean locationDeferred;
  private final AtomicBoolean loading = new AtomicBoolean(true);

  static Optional<OpenSources> in(ConfigurableEnvironment environment) {
    return DefaultProperties.get(environment, PROPERTY, OpenSources.class);
  }

  boolean isLoading() {
    return loading.get();
  }

  /** Notes that Spring Boot has loaded the configuration; returns true the first time. */
  boolean finishLoading() {
    return loading.getAndSet(false);
  }

  /** Notes that the application has started, so that each further load is a refresh. */
  void started(Consumer<Set<String>> changed) {
    listener = changed;
  }

  boolean hasStarted() {
    return listener != null;
  }

  /** Returns the open import of a prefix. It is always up to date. */
  Optional<StoreImport> find(ConfigDataLocation location) {
    String name = StoreResolver.SCHEME + StoreConnection.prefixOf(location);
    return imports.stream()
        .filter(each -> each.getName().equals(name))
        .filter(each -> each.store().filter(StorePropertySource::isClosed).isEmpty())
        .findFirst();
  }

  /** Returns the source, whose changes reach the beans if the application has started. */
  StorePropertySource loaded(StorePropertySource source) {
    Consumer<Set<String>> changed = listener;
    if (changed != null) {
      source.follow(changed);
    }
    return source;
  }

  /** Returns true if a location with a placeholder has to wait for a postponed import. */
  boolean deferLocation() {
    boolean waits = imports.stream().anyMatch(StoreImport::isPostponed);
    locationDeferred |= waits;
    return waits;
  }

  boolean hasDeferredLocation() {
    return locationDeferred;
  }

  /** Notes that Spring Boot and the other imports are about to get the present values. */
  void beforeLoadingAgain() {
    locationDeferred = false;
    imports.forEach(StoreImport::beforeLoadingAgain);
  }

  void add(StoreImport imported) {
    imports.add(imported);
  }

  void add(StorePropertySource source) {
    sources.add(source);
  }

  List<StoreImport> imports() {
    return List.copyOf(imports);
  }

  List<StorePropertySource> all() {
    return List.copyOf(sources);
  }

  /** Closes a source that its import no longer uses. */
  @SuppressWarnings("ReferenceEquality") // its successor has the same name, and so is equal
  void close(StorePropertySource replaced) {
    sources.removeIf(each -> each == replaced);
    replaced.close();
  }

  void close() {
    sources.forEach(StorePropertySource::close);
  }
}
