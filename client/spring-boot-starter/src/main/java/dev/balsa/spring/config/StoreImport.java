package dev.balsa.spring.config;

import dev.balsa.spring.config.ConfigPreview.Pending;
import dev.balsa.spring.embedded.MemberHolder;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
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
 * one. So the store is read first, and a failure is postponed until the others have been loaded.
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

  /** The other imports that may still change the settings. */
  private Pending pending;

  private boolean storeSelectsFiles;
  private boolean usesMember;

  /** Later settings with which the store could not be read; null for none. */
  private ImportSettings unusable;

  /** Null before the first read, while it is postponed, and in a slice test. */
  private volatile StorePropertySource store;

  private volatile boolean postponed;

  /** Why the read was postponed; null if it was not tried. */
  private RuntimeException failure;

  private Map<String, Object> firstValues = Map.of();

  /** The properties whose values came after Spring Boot and other imports had asked for them. */
  private final Set<String> lateNames = new HashSet<>();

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
    this.pending = preview.pending();
  }

  /** Reads the store, unless this is a refresh of an import that is always up to date. */
  void load() {
    if (open.find(location).isEmpty()) {
      read();
      firstValues = values();
      open.add(this);
    }
  }

  private void read() {
    Binder binder = sources.binder();
    boolean provisional = pending != Pending.NOTHING;
    postponed = provisional;
    failure = null;
    try {
      if (location.isOptional() && MemberHolder.isLeftOut(binder)) {
        return;
      }
      boolean inTest = StoreConnection.testServer(binder).isPresent();
      if (provisional && !inTest && memberWaits(binder)) {
        return;
      }
      StoreConnection connection = StoreConnection.of(location, binder);
      usesMember = connection.toMember();
      boolean guessed = !inTest && !usesMember && !settings.namesEndpoints();
      if (!provisional || !guessed || connection.defaultEndpointListens()) {
        store = open.loaded(connection.read(profiles, open));
        postponed = false;
      }
    } catch (RuntimeException e) {
      if (!provisional || e instanceof Properties.MalformedFileException) {
        throw e;
      }
      failure = e;
    }
  }

  /** A member with half of its settings may found a cluster, or wait for peers that refuse it. */
  private boolean memberWaits(Binder binder) {
    return settings.memberLacksValue()
        || MemberHolder.wouldBeEmpty(binder)
        || (pending == Pending.CONFIG_SERVER && settings.describesMember());
  }

  /** Follows the imports that were loaded before the profiles were known. */
  void whileLoading(List<PropertySource<?>> loaded) {
    if (pending != Pending.NOTHING) {
      update(loaded, false);
    }
  }

  /** Takes the settings of all imports, or fails if the store cannot be read with them. */
  void afterLoading(ConfigurableEnvironment environment) {
    List<PropertySource<?>> loaded = SettingsSources.of(environment);
    if (pending == Pending.NOTHING) {
      storeSelectsFiles = LoadingProperties.selectFiles(values().keySet(), loaded);
      return;
    }
    pending = Pending.NOTHING;
    try {
      update(loaded, true);
      if (failure != null) {
        throw failure;
      } else if (postponed) {
        move();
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
    if (usesMember && changed.stream().anyMatch(ImportSettings::isOfMember)) {
      open.imports().stream().filter(StoreImport::usesMember).forEach(StoreImport::disconnect);
      MemberHolder.discardMember(sources.binder());
    }
    if (!changed.isEmpty()) {
      move();
    }
  }

  private void disconnect() {
    store().ifPresent(open::close);
    store = null;
    usesMember = false;
    postponed = true;
    failure = null;
  }

  private void move() {
    disconnect();
    read();
    Map<String, Object> now = values();
    Stream.concat(firstValues.keySet().stream(), now.keySet().stream())
        .filter(each -> !Objects.equals(firstValues.get(each), now.get(each)))
        .forEach(lateNames::add);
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

  Set<String> lateNames() {
    return Set.copyOf(lateNames);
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
    StorePropertySource now = store;
    return now != null ? now.getProperty(name) : postponed ? WHILE_POSTPONED.get(name) : null;
  }

  @Override
  public Origin getOrigin(String name) {
    return store().map(now -> now.getOrigin(name)).orElse(null);
  }
}
