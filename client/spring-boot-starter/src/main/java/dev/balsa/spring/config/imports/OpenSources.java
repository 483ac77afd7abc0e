package dev.balsa.spring.config.imports;

import static java.util.stream.Collectors.toSet;

import dev.balsa.spring.embedded.DefaultProperties;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.config.Profiles;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.PropertySource;

/** The imports of an application, which a refresh of its configuration uses again. */
public final class OpenSources {

  /** The property with this object, through which listeners and resolvers find it. */
  static final String PROPERTY = "balsa.open-sources";

  private final List<StoreImport> imports = new CopyOnWriteArrayList<>();

  private volatile BiConsumer<String, Object> observer = (name, value) -> {};

  /** Receives the changes of sources that a refresh adds; null until the application has beans. */
  private volatile Consumer<Set<String>> listener;

  volatile boolean locationDeferred;
  volatile boolean loadingEnded;

  OpenSources() {}

  public static Optional<OpenSources> in(ConfigurableEnvironment environment) {
    return DefaultProperties.get(environment, PROPERTY, OpenSources.class);
  }

  public boolean isLoaded() {
    return loadingEnded;
  }

  /** Whether remote imports, which may have further settings, have not been loaded yet. */
  public boolean lackSettings() {
    return imports.stream().allMatch(StoreImport::isProvisional);
  }

  /** Reports the name and value of each stored property that is read, on the reading thread. */
  public void observeReads(BiConsumer<String, Object> next) {
    observer = next;
  }

  /** Notes that the application has started, so that each further load is a refresh. */
  public void started(Consumer<Set<String>> changed) {
    listener = changed;
  }

  boolean hasStarted() {
    return listener != null;
  }

  /** Returns the open import of a prefix. It is always up to date. */
  Optional<StoreImport> find(ConfigDataLocation location) {
    String name = StoreConnection.nameOf(location);
    return imports.stream()
        .filter(each -> each.getName().equals(name))
        .filter(each -> each.store().filter(StorePropertySource::isClosed).isEmpty())
        .findFirst();
  }

  /** Reads a new import. Its changes reach the beans, if there are any. */
  StoreImport load(
      ConfigDataLocation location,
      List<PropertySource<?>> loaded,
      ConfigPreview.Result preview,
      Profiles profiles) {
    var imported = new StoreImport(location, imports, (key, value) -> observer.accept(key, value));
    imported.load(loaded, preview, profiles);
    imported.store().filter(store -> hasStarted()).ifPresent(store -> store.follow(listener));
    return imported;
  }

  /** Returns true if a location with a placeholder has to wait for a postponed import. */
  boolean deferLocation() {
    boolean waits = imports.stream().anyMatch(StoreImport::isPostponed);
    locationDeferred |= waits;
    return waits;
  }

  Set<String> missedNames() {
    return imports.stream().flatMap(each -> each.missedNames().stream()).collect(toSet());
  }

  /** Notes that Spring Boot and the other imports are about to get the present values. */
  void beforeLoadingAgain() {
    locationDeferred = false;
    imports.forEach(StoreImport::beforeLoadingAgain);
  }

  List<StoreImport> imports() {
    return List.copyOf(imports);
  }

  /** Returns the stores that the imports read, including one whose content has failed the start. */
  public List<StorePropertySource> all() {
    return imports.stream().flatMap(each -> each.store().stream()).toList();
  }

  public void close() {
    all().forEach(StorePropertySource::close);
  }
}
