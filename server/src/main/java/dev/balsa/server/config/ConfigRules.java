package dev.balsa.server.config;

import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Validates settings against one another, after each has been parsed. */
final class ConfigRules {

  private static final long MAX_ELECTION_MILLIS = 50_000;
  private static final int LARGE_REQUEST_BYTES = 10 << 20;
  private static final long LARGE_QUOTA_BYTES = 16L << 30;
  private static final long MAX_SAMPLING_RATE = 1_000_000;
  private static final Pattern VERSION = Pattern.compile("[0-9]{1,5}\\.[0-9]{1,5}\\.[0-9]{1,5}");

  private final BalsaConfig config;
  private final List<String> warnings = new ArrayList<>();

  private ConfigRules(BalsaConfig config) {
    this.config = config;
  }

  /**
   * Checks all rules.
   *
   * @return warnings about settings that are allowed but doubtful
   * @throws ConfigException at the first violation
   */
  static List<String> check(BalsaConfig config) {
    ConfigRules rules = new ConfigRules(config);
    rules.checkUrls();
    DiscoverySettings.check(config);
    rules.checkElection();
    rules.warnings.addAll(JoinSettings.check(config));
    rules.checkApiVersion();
    rules.warnAboutUnusualSizes();
    rules.checkIntervals();
    rules.checkTracing();
    LogRules.check(config);
    AuditSettings.check(config);
    EncryptionSettings.check(config);
    rules.warnings.addAll(TlsRules.check(config));
    OwnSettings.check(config);
    return List.copyOf(rules.warnings);
  }

  private void checkUrls() {
    checkListen(MemberSettings.LISTEN_CLIENT_URLS);
    checkListen(MemberSettings.LISTEN_PEER_URLS);
    checkListen(HttpSettings.LISTEN_CLIENT_HTTP_URLS);
    checkListen(MonitoringSettings.LISTEN_METRICS_URLS);
    if (config.listenClientUrls().isEmpty()) {
      throw new ConfigException("--listen-client-urls must have at least one URL");
    }
    if (config.initialAdvertisePeerUrls().isEmpty()) {
      throw new ConfigException("--initial-advertise-peer-urls must have at least one URL");
    }
  }

  private void checkListen(Setting<List<URI>> setting) {
    for (URI url : config.get(setting)) {
      if (!UrlList.isBindable(url)) {
        throw new ConfigException("expected IP in URL for binding (" + setting + "=" + url + ")");
      }
    }
  }

  private void checkElection() {
    Duration heartbeat = config.heartbeatInterval();
    Duration election = config.electionTimeout();
    if (election.compareTo(heartbeat.multipliedBy(5)) < 0) {
      throw new ConfigException(
          "--election-timeout["
              + election.toMillis()
              + "ms] should be at least as 5 times as --heartbeat-interval["
              + heartbeat.toMillis()
              + "ms]");
    }
    if (election.toMillis() > MAX_ELECTION_MILLIS) {
      throw new ConfigException(
          "--election-timeout["
              + election.toMillis()
              + "ms] is too long, and should be set less than "
              + MAX_ELECTION_MILLIS
              + "ms");
    }
  }

  private void checkApiVersion() {
    if (!VERSION.matcher(config.apiVersion()).matches()) {
      throw new ConfigException("--api-version must have the form 3.7.0: " + config.apiVersion());
    }
  }

  private void checkIntervals() {
    if (config.get(GuardSettings.COMPACT_HASH_CHECK_TIME).isZero()) {
      throw new ConfigException("--compact-hash-check-time must be >0 (set to 0s)");
    }
  }

  private void checkTracing() {
    if (config.get(TracingSettings.ENABLE_DISTRIBUTED_TRACING)
        && config.get(TracingSettings.DISTRIBUTED_TRACING_SAMPLING_RATE) > MAX_SAMPLING_RATE) {
      throw new ConfigException("tracing sampling rate must be less than " + MAX_SAMPLING_RATE);
    }
  }

  private void warnAboutUnusualSizes() {
    if (config.get(LimitSettings.MAX_REQUEST_BYTES) > LARGE_REQUEST_BYTES) {
      warnings.add("--max-request-bytes is above the recommended limit of " + LARGE_REQUEST_BYTES);
    }
    if (config.quotaBytes() != Long.MAX_VALUE && config.quotaBytes() > LARGE_QUOTA_BYTES) {
      warnings.add(
          "--quota-backend-bytes is above the recommended limit of "
              + LARGE_QUOTA_BYTES
              + ": larger stores are untested, and replacing a member takes a minute or more for each GiB");
    }
    Duration requested = config.get(HistorySettings.WATCH_PROGRESS_NOTIFY_INTERVAL);
    if (!requested.isZero() && requested.compareTo(config.watchProgressNotifyInterval()) < 0) {
      warnings.add(
          "--watch-progress-notify-interval was raised to "
              + config.watchProgressNotifyInterval().toMillis()
              + "ms");
    }
    if (config.get(AuthSettings.BCRYPT_COST) != config.bcryptCost()) {
      warnings.add(
          "--bcrypt-cost must be from 4 to 31; " + config.bcryptCost() + " is used instead");
    }
    for (String gate : config.featureGates().withoutEffect()) {
      warnings.add("--feature-gates: " + gate + " has no effect in Balsa");
    }
    if (config.get(UnsafeSettings.UNSAFE_NO_FSYNC)) {
      warnings.add(
          "--unsafe-no-fsync is set: a crash of the machine will lose acknowledged writes");
    }
  }
}
