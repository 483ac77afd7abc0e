package dev.balsa.spring.config.imports;

import static dev.balsa.spring.config.imports.LoadingProperties.VALIDATE_PROFILES;

import dev.balsa.client.UnavailableException;
import dev.balsa.spring.embedded.MemberHolder;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.config.ConfigDataLocationNotFoundException;
import org.springframework.boot.context.config.ConfigDataNotFoundAction;
import org.springframework.boot.context.config.Profiles;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.origin.Origin;
import org.springframework.boot.origin.OriginLookup;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.PropertySource;

/**
 * One {@code balsa:} import in the environment. It moves to another store if its settings change
 * during the start. Only the thread that starts the application changes it.
 *
 * <p>A remote import, such as Vault's, may need stored values, or may have the settings for this
 * one. So the store is read first, and a failure is postponed until the others have been loaded. A
 * member waits for them instead: with half of its settings, it could found a cluster without its
 * secret, or wait for peers that refuse it.
 *
 * <p>A first read with settings that a remote import may yet replace must do no harm. So a
 * malformed file fails the start only once the settings are final, endpoints that refuse
 * connections cause no delay, and silent ones cost one timeout for all imports together.
 */
final class StoreImport extends EnumerablePropertySource<Object> implements OriginLookup<String> {

  private static final String ON_NOT_FOUND = "spring.config.on-not-found";
  private static final System.Logger LOG = System.getLogger(StoreImport.class.getName());

  private final ConfigDataLocation location;
  private final BiConsumer<String, Object> observer;

  /** The application's imports; this one joins them when it is loaded. */
  private final List<StoreImport> imports;

  private SettingsSources sources;
  private ImportSettings settings;
  private volatile Profiles profiles;

  /** Whether other imports may still change the settings. */
  private volatile boolean provisional;

  private boolean storeSelectsFiles;
  private boolean usesMember;

  /** Later settings with which the store could not be read; null for none. */
  private ImportSettings unusable;

  /** Null if the store has not been read, as in a slice test. */
  private volatile StorePropertySource store;

  private volatile boolean postponed;
  private boolean unreachable;

  /** Why the read was postponed; null if it was not tried. */
  private RuntimeException failure;

  /** The values of the latest read. */
  private Map<String, Object> shown = Map.of();

  /** The names that were looked up here while the settings were provisional. */
  private final Set<String> asked = ConcurrentHashMap.newKeySet();

  /** The properties whose values came after Spring Boot or another import had asked for them. */
  private final Set<String> missedNames = new HashSet<>();

  StoreImport(
      ConfigDataLocation location, List<StoreImport> imports, BiConsumer<String, Object> observer) {
    super(StoreConnection.nameOf(location));
    this.location = location;
    this.imports = imports;
    this.observer = observer;
  }

  /** Reads the store, given what Spring Boot has loaded so far. The profiles may be null. */
  void load(List<PropertySource<?>> loaded, ConfigPreview.Result preview, Profiles known) {
    profiles = known;
    sources = new SettingsSources(preview.sources()).addedTo(loaded);
    settings = ImportSettings.of(sources.sources());
    provisional = preview.incomplete();

    read(false);
    shown = values();
    imports.add(this);
    if (!provisional) {
      store().ifPresent(StorePropertySource::requireWellFormed);
    }
  }

  private void read(boolean othersFailed) {
    Binder binder = sources.binder();
    postponed = provisional;
    try {
      if (location.isOptional() && MemberHolder.isLeftOut(binder)) {
        return;
      }
      if (memberLacksSettings()
          && (settings.memberLacksValue() || !MemberHolder.startEarly(binder, othersFailed))) {
        return;
      }
      StoreConnection connection = StoreConnection.of(location, binder);
      usesMember = connection.toMember();
      if (provisional && !usesMember) { // wait only for named servers, and only if it may help
        unreachable =
            othersFailed ? !settings.namesServers() : failedForOthers() || !connection.mayListen();
      }
      if (!unreachable) {
        store =
            connection.read(
                () -> profiles, why -> unreachable = why instanceof UnavailableException);
        postponed = false;
      }
    } catch (RuntimeException e) {
      if (!provisional) {
        throw e;
      }
      failure = e;
    }
  }

  private boolean failedForOthers() {
    return imports.stream().anyMatch(other -> other.unreachable && other.settings.equals(settings));
  }

  /** A refresh changes no profiles that are known. */
  void selectDocuments(Profiles known, boolean refresh) {
    if (profiles == null || !refresh) {
      profiles = known;
      store().ifPresent(StorePropertySource::select);
    }
  }

  /** Whether the store is that of a member whose settings other imports may still change. */
  boolean memberLacksSettings() {
    return provisional && settings.describesMember();
  }

  /** Follows the imports that were loaded before the profiles were known. */
  void whileLoading(List<PropertySource<?>> loaded) {
    if (provisional && !usesMember) {
      update(loaded, false);
    }
  }

  /** Reads a store that was left for later, because the other imports have failed without it. */
  void afterFailure(RuntimeException ofOthers) {
    if (postponed && imports.stream().allMatch(each -> each.failure == null)) {
      move(true);
    }
    try {
      store().ifPresent(StorePropertySource::requireWellFormed);
    } catch (IllegalArgumentException e) { // it may hold what they lacked
      e.addSuppressed(ofOthers);
      throw e;
    }
  }

  void beforeLoadingAgain() {
    missedNames.clear();
  }

  /** Takes the settings of all imports, or fails if the store cannot be read with them. */
  void afterLoading(ConfigurableEnvironment environment) {
    List<PropertySource<?>> loaded = EnvironmentCopy.sourcesOf(environment);
    if (provisional) {
      settle(environment, loaded);
    }
    storeSelectsFiles = LoadingProperties.selectFiles(values().keySet(), loaded);
  }

  private void settle(ConfigurableEnvironment environment, List<PropertySource<?>> loaded) {
    provisional = false;
    try {
      update(loaded, true);
      if (failure != null && !settings.describesMember()) { // else it was an early start
        throw failure;
      } else if (postponed) {
        move(false);
      }
    } catch (ConfigDataLocationNotFoundException e) {
      var action = Binder.get(environment).bind(ON_NOT_FOUND, ConfigDataNotFoundAction.class);
      if (action.orElse(null) != ConfigDataNotFoundAction.IGNORE) {
        throw e;
      }
    } finally {
      postponed = false;
      failure = null;
    }
    store().ifPresent(StorePropertySource::requireWellFormed);
  }

  private void update(List<PropertySource<?>> loaded, boolean finished) {
    sources =
        sources.next(loaded, finished, LoadingProperties.selectFiles(values().keySet(), loaded));
    ImportSettings before = settings;
    settings = ImportSettings.of(sources.sources());
    List<ConfigurationPropertyName> changed = before.differences(settings);
    if (usesMember
        && (changed.stream().anyMatch(ImportSettings::isOfMember)
            || MemberHolder.isRestricted(sources.binder()))) {
      imports.stream().filter(StoreImport::usesMember).forEach(StoreImport::disconnect);
      MemberHolder.discardMember(sources.binder());
    }
    if (!changed.isEmpty()) {
      move(false);
    }
  }

  private void disconnect() {
    store().ifPresent(StorePropertySource::close);
    unreachable = false;
    store = null;
    usesMember = false;
    postponed = true;
    failure = null;
  }

  private void move(boolean othersFailed) {
    disconnect();
    read(othersFailed);
    Map<String, Object> now = values();
    missedNames.addAll(LoadingProperties.lookedUp(Properties.differences(shown, now), asked));
    shown = now;
  }

  /**
   * Follows a source that is no import, such as a test's dynamic properties, to other servers. If
   * that changes only the namespace or the user, the stored values stay: it may be meant for the
   * application's own client.
   */
  void followServers(ConfigurableEnvironment environment) {
    StorePropertySource old = store;
    if (old == null || usesMember) {
      return;
    }
    SettingsSources laterSources =
        sources.next(EnvironmentCopy.sourcesOf(environment), true, storeSelectsFiles);
    ImportSettings later = settings;
    try {
      later = ImportSettings.of(laterSources.sources());
      if (!later.equals(unusable)
          && settings.differences(later).stream()
              .anyMatch(each -> ImportSettings.selectsServers(each) || !old.read().isDone())) {
        StoreConnection connection = StoreConnection.of(location, laterSources.binder());
        StorePropertySource next = connection.read(() -> profiles, why -> {});
        next.requireWellFormed();
        store = next;
        old.close();
        usesMember = connection.toMember();
        sources = laterSources;
        settings = later;
      }
    } catch (RuntimeException e) {
      unusable = later;
      LOG.log(System.Logger.Level.WARNING, name + " keeps its earlier settings: " + e);
    }
  }

  /** Returns the settings for which the beans get other values than this import has used. */
  List<ConfigurationPropertyName> outdatedSettings(ConfigurableEnvironment environment) {
    return settings.differences(ImportSettings.of(EnvironmentCopy.sourcesOf(environment)));
  }

  boolean usesMember() {
    return usesMember;
  }

  Optional<StorePropertySource> store() {
    return Optional.ofNullable(store);
  }

  boolean isProvisional() {
    return provisional;
  }

  boolean isPostponed() {
    return postponed;
  }

  Optional<RuntimeException> postponedFailure() {
    return Optional.ofNullable(failure);
  }

  Set<String> missedNames() {
    return Set.copyOf(missedNames);
  }

  private Map<String, Object> values() {
    return store().map(StorePropertySource::values).orElse(Map.of());
  }

  @Override
  public String[] getPropertyNames() {
    StorePropertySource now = store;
    return now != null
        ? now.getPropertyNames()
        : postponed ? new String[] {VALIDATE_PROFILES} : new String[0];
  }

  @Override
  public Object getProperty(String name) {
    if (provisional) {
      asked.add(name);
    }
    StorePropertySource now = store;
    if (now == null) { // the name of a profile may be a placeholder for a value that comes later
      return (postponed && name.equals(VALIDATE_PROFILES)) ? false : null;
    }
    Object value = now.getProperty(name);
    if (value != null) {
      observer.accept(name, value);
    }
    return value;
  }

  /** Returns the {@link StorePropertySource}, if there is one. */
  @Override
  public Object getSource() {
    return Objects.requireNonNullElse(store, source);
  }

  @Override
  public Origin getOrigin(String name) {
    return store().map(now -> now.getOrigin(name)).orElse(null);
  }
}
