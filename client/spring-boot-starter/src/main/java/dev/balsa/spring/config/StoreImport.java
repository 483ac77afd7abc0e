package dev.balsa.spring.config;

import dev.balsa.spring.embedded.MemberHolder;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.config.ConfigDataLocationNotFoundException;
import org.springframework.boot.context.config.ConfigDataNotFoundAction;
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
 */
final class StoreImport extends EnumerablePropertySource<Object> implements OriginLookup<String> {

  static final String VALIDATE_PROFILES = "spring.profiles.validate";

  /** The name of a profile may be a placeholder for a value that has not been read yet. */
  private static final Map<String, Object> WHILE_POSTPONED = Map.of(VALIDATE_PROFILES, false);

  private static final System.Logger LOG = System.getLogger(StoreImport.class.getName());

  private final ConfigDataLocation location;
  private final ApplicationProfiles profiles;
  private final OpenSources open;

  private SettingsSources sources;
  private ImportSettings settings;

  /** Whether other imports may still change the settings. */
  private volatile boolean provisional;

  private boolean storeSelectsFiles;
  private boolean usesMember;

  /** Later settings with which the store could not be read; null for none. */
  private ImportSettings unusable;

  /** Null before the first read, while it is postponed, and in a slice test. */
  private volatile StorePropertySource store;

  private volatile boolean postponed;

  /** Why the read was postponed; null if it was not tried. */
  private RuntimeException failure;

  /** The values of the latest read. */
  private Map<String, Object> shown = Map.of();

  /** The names that were looked up here while the settings were provisional. */
  private final Set<String> asked = ConcurrentHashMap.newKeySet();

  /** The properties whose values came after Spring Boot or another import had asked for them. */
  private final Set<String> missedNames = new HashSet<>();

  /**
   * @param loaded what Spring Boot has loaded when it finds the import
   */
  StoreImport(
      ConfigDataLocation location,
      List<PropertySource<?>> loaded,
      ConfigPreview.Result preview,
      ApplicationProfiles profiles,
      OpenSources open) {
    super(StoreResolver.SCHEME + StoreConnection.prefixOf(location));
    this.location = location;
    this.profiles = profiles;
    this.open = open;
    this.sources = new SettingsSources(preview.sources()).addedTo(loaded);
    this.settings = ImportSettings.of(sources.sources());
    this.provisional = preview.incomplete();
  }

  /** Reads the store, unless this is a refresh of an import that is always up to date. */
  void load() {
    if (open.find(location).isEmpty()) {
      read(false);
      shown = values();
      open.add(this);
    }
  }

  /**
   * @param othersFailed whether the other imports cannot be loaded without the store
   */
  private void read(boolean othersFailed) {
    Binder binder = sources.binder();
    postponed = provisional;
    failure = null;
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
      boolean guessed = !usesMember && !settings.namesServers();
      if (!provisional || !guessed || connection.defaultEndpointListens()) {
        store = open.loaded(connection.read(profiles, open));
        postponed = false;
      }
    } catch (RuntimeException e) {
      if (!provisional || (e instanceof Properties.MalformedFileException && !usesMember)) {
        throw e;
      }
      failure = e;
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

  /** Reads what the member's cluster has, because the other imports have failed without that. */
  void afterFailure() {
    if (memberLacksSettings() && postponed && failure == null) {
      move(true);
    }
  }

  void beforeLoadingAgain() {
    missedNames.clear();
  }

  /** Takes the settings of all imports, or fails if the store cannot be read with them. */
  void afterLoading(ConfigurableEnvironment environment) {
    List<PropertySource<?>> loaded = SettingsSources.of(environment);
    if (!provisional) {
      storeSelectsFiles = LoadingProperties.selectFiles(values().keySet(), loaded);
      return;
    }
    provisional = false;
    try {
      update(loaded, true);
      if (failure != null && !settings.describesMember()) { // else it was an early start
        throw failure;
      } else if (postponed) {
        move(false);
      }
    } catch (ConfigDataLocationNotFoundException e) {
      if (Binder.get(environment)
              .bind("spring.config.on-not-found", ConfigDataNotFoundAction.class)
              .orElse(ConfigDataNotFoundAction.FAIL)
          == ConfigDataNotFoundAction.FAIL) {
        throw e;
      }
    } finally {
      postponed = false;
      failure = null;
    }
    storeSelectsFiles = LoadingProperties.selectFiles(values().keySet(), loaded);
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
      open.imports().stream().filter(StoreImport::usesMember).forEach(StoreImport::disconnect);
      MemberHolder.discardMember(sources.binder());
    }
    if (!changed.isEmpty()) {
      move(false);
    }
  }

  private void disconnect() {
    store().ifPresent(open::close);
    store = null;
    usesMember = false;
    postponed = true;
    failure = null;
  }

  private void move(boolean othersFailed) {
    disconnect();
    read(othersFailed);
    Map<String, Object> now = values();
    List<String> changed =
        Stream.concat(shown.keySet().stream(), now.keySet().stream())
            .filter(each -> !Objects.equals(shown.get(each), now.get(each)))
            .toList();
    missedNames.addAll(LoadingProperties.lookedUp(changed, asked));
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
        sources.next(SettingsSources.of(environment), true, storeSelectsFiles);
    ImportSettings later = settings;
    try {
      later = ImportSettings.of(laterSources.sources());
      if (!later.equals(unusable)
          && settings.differences(later).stream()
              .anyMatch(each -> ImportSettings.selectsServers(each) || !old.read().isDone())) {
        StoreConnection connection = StoreConnection.of(location, laterSources.binder());
        store = connection.read(profiles, open);
        open.close(old);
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
    return settings.differences(ImportSettings.of(SettingsSources.of(environment)));
  }

  boolean usesMember() {
    return usesMember;
  }

  Optional<StorePropertySource> store() {
    return Optional.ofNullable(store);
  }

  ApplicationProfiles profiles() {
    return profiles;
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
    return now != null ? now.getProperty(name) : postponed ? WHILE_POSTPONED.get(name) : null;
  }

  @Override
  public Origin getOrigin(String name) {
    return store().map(now -> now.getOrigin(name)).orElse(null);
  }
}
