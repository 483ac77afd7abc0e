package dev.balsa.server.bootstrap;

import dev.balsa.server.config.AuthSettings;
import dev.balsa.server.config.AuthToken;
import dev.balsa.server.config.AutoCompaction;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.ClusterSettings;
import dev.balsa.server.config.ConfigException;
import dev.balsa.server.config.DiscoverySettings;
import dev.balsa.server.config.FeatureGates;
import dev.balsa.server.config.GuardSettings;
import dev.balsa.server.config.HistorySettings;
import dev.balsa.server.config.JoinSettings;
import dev.balsa.server.config.LimitSettings;
import dev.balsa.server.config.LoggingSettings;
import dev.balsa.server.config.MemberSettings;
import dev.balsa.server.config.MemorySettings;
import dev.balsa.server.config.UnsafeSettings;
import dev.balsa.server.member.MaintenanceConfig;
import dev.balsa.server.member.MaintenanceConfig.SpaceCompaction;
import dev.balsa.server.member.MemberConfig;
import dev.balsa.server.member.NodeConfig;
import dev.balsa.server.member.membership.AutopilotConfig;
import dev.balsa.server.state.apply.MemberIds;
import dev.balsa.server.state.apply.MemberInfo;
import dev.balsa.server.state.auth.AuthConfig;
import dev.balsa.server.storage.store.HeapShare;
import dev.balsa.wal.WalConfig;
import dev.balsa.watch.WatchConfig;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Derives a member's {@link MemberConfig} from the operator's settings. */
final class MemberConfigFactory {

  /**
   * Message size that gRPC allows beyond the size of a request; watch responses are split at the
   * same size.
   */
  private static final int ENVELOPE_BYTES = 512 << 10;

  private MemberConfigFactory() {}

  /**
   * @param log parameters of the log, which flags refine
   */
  static MemberConfig of(BalsaConfig config, WalConfig log) {
    String token = config.get(ClusterSettings.INITIAL_CLUSTER_TOKEN);
    // The first log entries must be the same on all members. With DNS discovery each member knows
    // only its own name, so the entries contain no names.
    boolean namesAreKnown = config.get(DiscoverySettings.DISCOVERY_SRV).isEmpty();
    List<MemberInfo> firstMembers = new ArrayList<>();
    config
        .initialCluster()
        .peerUrls()
        .forEach(
            (name, urls) -> {
              List<String> texts = texts(urls);
              long id = MemberIds.memberId(texts, token, null);
              String known = namesAreKnown ? name : "";
              firstMembers.add(new MemberInfo(id, known, texts, List.of(), false));
            });
    // The id is derived from the text in --initial-cluster, which is the same on all members.
    List<URI> own =
        config
            .initialCluster()
            .peerUrls()
            .getOrDefault(config.name(), config.initialAdvertisePeerUrls());
    long memberId = MemberIds.memberId(texts(own), token, null);
    return new MemberConfig(
        config.name(),
        memberId,
        firstMembers,
        texts(config.advertiseClientUrls()),
        clusterVersion(config.apiVersion()),
        config.walDir(),
        log.withMaxEtcdFiles(config.get(MemberSettings.MAX_WALS))
            .withUnsafeNoSync(config.get(UnsafeSettings.UNSAFE_NO_FSYNC)),
        watch(config),
        NodeConfig.of(
                config.heartbeatInterval().toMillis(),
                config.electionTimeout().toMillis(),
                config.get(MemberSettings.INITIAL_ELECTION_TICK_ADVANCE),
                config.snapshotCount(),
                config.get(MemberSettings.SNAPSHOT_CATCHUP_ENTRIES),
                config.get(LimitSettings.MAX_REQUEST_BYTES),
                config.quotaBytes() == Long.MAX_VALUE ? 0 : config.quotaBytes(),
                config.get(MemberSettings.ZONE).strip())
            .withMemory(MemorySettings.plan(config))
            .withMaintenance(
                retention(config),
                config.get(GuardSettings.CORRUPT_CHECK_TIME).toNanos(),
                maintenance(config)),
        new MemberConfig.Membership(
                config.get(ClusterSettings.STRICT_RECONFIG_CHECK),
                Math.toIntExact(config.get(ClusterSettings.MAX_LEARNERS)),
                config.get(UnsafeSettings.FORCE_NEW_CLUSTER),
                texts(own))
            .observing(config.get(ClusterSettings.OBSERVER))
            .managing(autopilot(config).withLeaderPriority(MemberSettings.leaderPriority(config))),
        auth(config),
        HeapShare.of(config),
        MemorySettings.plan(config).wholeRevisionBytes());
  }

  private static AutopilotConfig autopilot(BalsaConfig config) {
    return JoinSettings.isOn(config)
        ? new AutopilotConfig(
            true,
            Math.toIntExact(config.get(JoinSettings.VOTERS)),
            JoinSettings.voterTimeout(config).toNanos(),
            config.get(JoinSettings.EPHEMERAL))
        : AutopilotConfig.OFF;
  }

  private static MaintenanceConfig maintenance(BalsaConfig config) {
    return new MaintenanceConfig(
        config.get(LoggingSettings.WARNING_APPLY_DURATION).toNanos(),
        config.compactionBatchLimit(),
        config.compactionSleepInterval().toNanos(),
        config.get(LimitSettings.AUTO_DISARM),
        config.featureGates().isOn(FeatureGates.COMPACT_HASH_CHECK)
            ? config.get(GuardSettings.COMPACT_HASH_CHECK_TIME).toNanos()
            : 0,
        config.get(ClusterSettings.DOWNGRADE_CHECK_TIME).toNanos(),
        config.get(ClusterSettings.OBSERVER_TIMEOUT).toNanos(),
        spaceCompaction(config),
        config.featureGates().isOn(FeatureGates.LEASE_CHECKPOINT));
  }

  /** A retention of 0 that an operator has set also binds the other voters. */
  static AutoCompaction retention(BalsaConfig config) {
    boolean keepsAll =
        config.isGiven(HistorySettings.AUTO_COMPACTION_RETENTION)
            && config.autoCompaction() instanceof AutoCompaction.Off;
    return keepsAll ? new AutoCompaction.Revisions(Long.MAX_VALUE) : config.autoCompaction();
  }

  static SpaceCompaction spaceCompaction(BalsaConfig config) {
    if (config.get(HistorySettings.EARLY_COMPACTION)) {
      return SpaceCompaction.EARLY;
    }
    return config.isGiven(HistorySettings.AUTO_COMPACTION_RETENTION)
            || config.isGiven(HistorySettings.EARLY_COMPACTION)
        ? SpaceCompaction.NEVER
        : SpaceCompaction.LAST_RESORT;
  }

  private static WatchConfig watch(BalsaConfig config) {
    int fragmentBytes =
        (int)
            Math.min(
                Integer.MAX_VALUE,
                (long) config.get(LimitSettings.MAX_REQUEST_BYTES) + ENVELOPE_BYTES);
    WatchConfig usual = WatchConfig.DEFAULT;
    return new WatchConfig(
        usual.maxWatchersPerStream(),
        usual.maxQueuedReplies(),
        fragmentBytes,
        config.watchProgressNotifyInterval().toMillis(),
        usual.catchUpRevisions(),
        usual.catchUpBytes(),
        usual.messageBytes(),
        usual.recentRevisions(),
        Math.toIntExact(MemorySettings.plan(config).eventBytes() / 2));
  }

  private static String clusterVersion(String version) {
    String[] parts = version.split("\\.", -1);
    return parts[0] + "." + parts[1] + ".0";
  }

  private static List<String> texts(List<URI> urls) {
    return urls.stream().map(URI::toString).toList();
  }

  /**
   * Returns the settings for tokens and passwords; also reads the key files.
   *
   * @throws ConfigException if a file cannot be read or contains no key
   */
  private static AuthConfig auth(BalsaConfig config) {
    AuthToken token = config.authToken();
    AuthConfig.TokenKind kind =
        switch (token.kind()) {
          case "jwt" -> jwt(token);
          case "simple" ->
              AuthConfig.TokenKind.simple(
                  config.authTokenTtl().toNanos(), MemorySettings.plan(config).scaleBytes());
          default -> AuthConfig.TokenKind.none();
        };
    return new AuthConfig(
        kind,
        config.bcryptCost(),
        config.get(AuthSettings.PASSWORD_CACHE),
        config.get(AuthSettings.RECHECK_WATCHES),
        () -> RootUserSetup.of(config).root());
  }

  private static AuthConfig.TokenKind jwt(AuthToken token) {
    try {
      return AuthConfig.TokenKind.jwt(
          token.signMethod(),
          fileOrNull(token.publicKeyFile()),
          fileOrNull(token.privateKeyFile()),
          token.ttl().toSeconds());
    } catch (IllegalArgumentException | IOException e) {
      throw new ConfigException("--auth-token: " + e.getMessage());
    }
  }

  private static Path fileOrNull(String file) {
    return file.isEmpty() ? null : Path.of(file);
  }
}
