package dev.balsa.server.config;

import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The complete, immutable configuration of one member. Settings that were not given have their
 * defaults.
 *
 * <pre>{@code
 * BalsaConfig config =
 *     BalsaConfig.builder()
 *         .set(MemberSettings.NAME, "a")
 *         .set(MemberSettings.DATA_DIR, "/var/lib/balsa")
 *         .build();
 * long operations = config.get(LimitSettings.MAX_TXN_OPS);
 * }</pre>
 *
 * <p>{@link #get} reads a setting. If a value stands for something else (an empty directory for a
 * derived one, 0 for a default), there is a method that returns the effective value.
 */
public final class BalsaConfig {

  private static final long MIN_BCRYPT_COST = 4;
  private static final long MAX_BCRYPT_COST = 31;
  private static final long DEFAULT_QUOTA_BYTES = 2L << 30;
  private static final Duration DEFAULT_PROGRESS_NOTIFY = Duration.ofMinutes(10);
  private static final Duration MIN_PROGRESS_NOTIFY = Duration.ofMillis(100);

  /** The explicitly given values. */
  private final Map<Setting<?>, Object> given;

  private final AutoCompaction autoCompaction;
  private final FeatureGates featureGates;
  private final InitialCluster initialCluster;
  private final AuthToken authToken;
  private final List<String> notices;

  private BalsaConfig(Map<Setting<?>, Object> given, InitialCluster discovered) {
    this.given = Map.copyOf(given);
    this.autoCompaction =
        AutoCompaction.of(
            get(HistorySettings.AUTO_COMPACTION_MODE),
            get(HistorySettings.AUTO_COMPACTION_RETENTION));
    this.featureGates = FeatureGates.parse(get(GuardSettings.FEATURE_GATES));
    this.initialCluster =
        discovered == null ? InitialCluster.parse(initialClusterText()) : discovered;
    this.authToken = AuthToken.parse(get(AuthSettings.AUTH_TOKEN));
    this.notices = ConfigRules.check(this);
  }

  /** Returns the configuration of a server that is started without flags. */
  public static BalsaConfig defaults() {
    return builder().build();
  }

  public static Builder builder() {
    return new Builder();
  }

  /** Returns a builder with the settings that were given for this configuration. */
  public Builder toBuilder() {
    Builder builder = new Builder();
    builder.given.putAll(given);
    return builder;
  }

  /** Returns the value of a setting, given or default. */
  @SuppressWarnings("unchecked") // Builder.set ties the value to the type of the setting
  public <T> T get(Setting<T> setting) {
    Object value = given.get(setting);
    return value == null ? setting.defaultValue() : (T) value;
  }

  /** Returns the elements of a comma-separated list, each of them once. */
  public List<String> words(Setting<String> setting) {
    return Arrays.stream(get(setting).split(",", -1))
        .map(word -> word.strip().replace(ConfigFile.COMMA_IN_NAME, ','))
        .filter(word -> !word.isEmpty())
        .distinct()
        .toList();
  }

  /** Whether this setting was given explicitly, even with its default value. */
  public boolean isGiven(Setting<?> setting) {
    return given.containsKey(setting);
  }

  /**
   * Returns one sentence for each adjusted or doubtful setting, to be logged as warnings at the
   * start.
   */
  public List<String> notices() {
    return notices;
  }

  /** Returns the member's name. */
  public String name() {
    return get(MemberSettings.NAME);
  }

  /** Returns the data directory. */
  public Path dataDir() {
    String dir = get(MemberSettings.DATA_DIR);
    return Path.of(dir.isEmpty() ? name() + ".etcd" : dir);
  }

  /** Returns this member's own directory: {@code member} in the data directory. */
  public Path memberDir() {
    return dataDir().resolve("member");
  }

  /**
   * Returns the directory of the log: a separate one, or {@code member/wal} in the data directory.
   */
  public Path walDir() {
    String dir = get(MemberSettings.WAL_DIR);
    return dir.isEmpty() ? memberDir().resolve("wal") : Path.of(dir);
  }

  /** Returns the URLs on which clients are served; with a join secret, the default has TLS. */
  public List<URI> listenClientUrls() {
    return clientUrls(MemberSettings.LISTEN_CLIENT_URLS);
  }

  /** Returns the {@linkplain #listenClientUrls() client URLs}, and those for HTTP alone. */
  public List<URI> allListenClientUrls() {
    return Stream.concat(
            listenClientUrls().stream(), get(HttpSettings.LISTEN_CLIENT_HTTP_URLS).stream())
        .toList();
  }

  private List<URI> clientUrls(Setting<List<URI>> setting) {
    return isGiven(setting) || !JoinSettings.requiresSecret(this)
        ? get(setting)
        : get(setting).stream().map(url -> URI.create("https://" + url.getAuthority())).toList();
  }

  /** Returns the URLs on which the other members are served. */
  public List<URI> listenPeerUrls() {
    return get(MemberSettings.LISTEN_PEER_URLS);
  }

  /** Returns the URLs that are advertised to clients. */
  public List<URI> advertiseClientUrls() {
    return listenClientUrls().stream().allMatch(UrlList::isSecure)
        ? clientUrls(ClusterSettings.ADVERTISE_CLIENT_URLS)
        : get(ClusterSettings.ADVERTISE_CLIENT_URLS);
  }

  /** Returns the URLs that are advertised to the other members. */
  public List<URI> initialAdvertisePeerUrls() {
    return get(ClusterSettings.INITIAL_ADVERTISE_PEER_URLS);
  }

  /** Returns the initial members; this one alone by default. */
  public InitialCluster initialCluster() {
    return initialCluster;
  }

  /**
   * Returns a copy with the initial members that discovery found.
   *
   * @param members in the form of {@code --initial-cluster}
   * @param token the cluster token
   * @throws ConfigException if they are not of that form
   */
  public BalsaConfig discovered(String members, String token) {
    Map<Setting<?>, Object> settings = new HashMap<>(given);
    settings.put(ClusterSettings.INITIAL_CLUSTER_TOKEN, token);
    return new BalsaConfig(settings, InitialCluster.parse(members));
  }

  private String initialClusterText() {
    String text = get(ClusterSettings.INITIAL_CLUSTER);
    if (isGiven(ClusterSettings.INITIAL_CLUSTER) && !text.isEmpty()) {
      return text;
    }
    StringBuilder alone = new StringBuilder();
    for (URI url : initialAdvertisePeerUrls()) {
      alone.append(alone.isEmpty() ? "" : ",").append(name()).append('=').append(url);
    }
    return alone.toString();
  }

  /** Returns the heartbeat interval of a leader; one tick of Raft. */
  public Duration heartbeatInterval() {
    return get(MemberSettings.HEARTBEAT_INTERVAL);
  }

  /** Returns how long a follower waits for the leader before it starts an election. */
  public Duration electionTimeout() {
    return get(MemberSettings.ELECTION_TIMEOUT);
  }

  /** Returns the number of entries applied between two snapshot markers. */
  public long snapshotCount() {
    long count = get(MemberSettings.SNAPSHOT_COUNT);
    return count == 0 ? MemberSettings.SNAPSHOT_COUNT.defaultValue() : count;
  }

  /** Returns the kind of tokens that identify logged-in users. */
  public AuthToken authToken() {
    return authToken;
  }

  /** Returns how long a simple token stays valid after its last use. */
  public Duration authTokenTtl() {
    long seconds = get(AuthSettings.AUTH_TOKEN_TTL);
    return Duration.ofSeconds(seconds == 0 ? AuthSettings.AUTH_TOKEN_TTL.defaultValue() : seconds);
  }

  /**
   * Returns the cost of password hashes as a power of two; the default if bcrypt does not support
   * the given one.
   */
  public int bcryptCost() {
    long cost = get(AuthSettings.BCRYPT_COST);
    boolean known = cost >= MIN_BCRYPT_COST && cost <= MAX_BCRYPT_COST;
    return Math.toIntExact(known ? cost : AuthSettings.BCRYPT_COST.defaultValue());
  }

  /**
   * Returns the size of the store in bytes at which writes are rejected, {@link Long#MAX_VALUE} for
   * no quota.
   */
  public long quotaBytes() {
    long quota = get(LimitSettings.QUOTA_BACKEND_BYTES);
    return quota == 0 ? DEFAULT_QUOTA_BYTES : quota < 0 ? Long.MAX_VALUE : quota;
  }

  /** Returns how the server compacts old revisions automatically. */
  public AutoCompaction autoCompaction() {
    return autoCompaction;
  }

  /** Returns which of etcd's feature gates are on. */
  public FeatureGates featureGates() {
    return featureGates;
  }

  /** Whether the member compares its data with the others' before it serves clients. */
  public boolean initialCorruptCheck() {
    return get(GuardSettings.INITIAL_CORRUPT_CHECK)
        || featureGates.isOn(FeatureGates.INITIAL_CORRUPT_CHECK);
  }

  /** Whether JVM profiles are available: if enabled, or implied by the debug level, as in etcd. */
  public boolean showsProfiles() {
    return get(MonitoringSettings.ENABLE_PPROF) || get(LoggingSettings.LOG_LEVEL).equals("debug");
  }

  /** Returns the number of revisions removed in one batch of a compaction. */
  public int compactionBatchLimit() {
    long limit = get(HistorySettings.COMPACTION_BATCH_LIMIT);
    return limit == 0 ? 1_000 : (int) limit;
  }

  /** Returns the pause between two batches of a compaction. */
  public Duration compactionSleepInterval() {
    Duration pause = get(HistorySettings.COMPACTION_SLEEP_INTERVAL);
    return pause.isZero() ? Duration.ofMillis(10) : pause;
  }

  /** Returns how often idle watchers that asked for progress notifications get one. */
  public Duration watchProgressNotifyInterval() {
    Duration interval = get(HistorySettings.WATCH_PROGRESS_NOTIFY_INTERVAL);
    if (interval.isZero()) {
      return DEFAULT_PROGRESS_NOTIFY;
    }
    return interval.compareTo(MIN_PROGRESS_NOTIFY) < 0 ? MIN_PROGRESS_NOTIFY : interval;
  }

  /** Returns the etcd version that is reported to clients, such as {@code 3.7.0}. */
  public String apiVersion() {
    return get(UnsafeSettings.API_VERSION);
  }

  /** Returns the log outputs: names of streams, paths of files. */
  public List<String> logOutputs() {
    return LogRules.outputs(this);
  }

  /** Returns when the log file is rotated; empty for never. */
  public Optional<LogRotation> logRotation() {
    return get(LoggingSettings.ENABLE_LOG_ROTATION)
        ? Optional.of(LogRules.rotation(this))
        : Optional.empty();
  }

  /** Builds a configuration; every method returns the builder itself. Not thread-safe. */
  public static final class Builder {

    private final Map<Setting<?>, Object> given = new HashMap<>();

    private Builder() {}

    /** Sets a value; if it is set twice, the last one counts. */
    public <T> Builder set(Setting<T> setting, T value) {
      given.put(setting, java.util.Objects.requireNonNull(value, setting.name()));
      return this;
    }

    /** Parses a value from the text of a flag. */
    <T> Builder parse(Setting<T> setting, String text) {
      return set(setting, setting.parse(text));
    }

    /**
     * Returns the configuration.
     *
     * @throws ConfigException if the settings contradict one another
     */
    public BalsaConfig build() {
      return new BalsaConfig(given, null);
    }
  }
}
