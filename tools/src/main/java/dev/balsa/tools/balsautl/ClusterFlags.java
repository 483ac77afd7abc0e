package dev.balsa.tools.balsautl;

import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.ClusterSettings;
import dev.balsa.server.config.ConfigException;
import dev.balsa.server.config.MemberSettings;
import dev.balsa.server.config.Setting;
import dev.balsa.server.state.apply.MemberIds;
import dev.balsa.server.state.apply.MemberInfo;
import dev.balsa.server.storage.restore.RestoreConfig;
import dev.balsa.tools.encryption.EncryptionFlags;
import java.net.URI;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongFunction;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The flags that describe the member and cluster of a new data directory, named as in etcd. */
final class ClusterFlags {

  @Option(
      names = "--data-dir",
      paramLabel = "DIR",
      description = "The data directory; must not contain a member yet (default: NAME.etcd).")
  private String dataDir;

  @Option(
      names = "--wal-dir",
      paramLabel = "DIR",
      description = "The log directory (default: inside the data directory).")
  private String walDir;

  @Option(
      names = "--name",
      paramLabel = "NAME",
      description = "The name of the member (default: default).")
  private String name;

  @Option(
      names = "--initial-cluster",
      paramLabel = "NAME=URL,...",
      description = {
        "All members of the new cluster with their peer URLs. Restore each of them from the"
            + " same snapshot with the same value (default: this member alone)."
      })
  private String initialCluster;

  @Option(
      names = "--initial-cluster-token",
      paramLabel = "TOKEN",
      description = {
        "Token from which the cluster and member IDs are derived (default: unique to each"
            + " restored cluster; for migrate, etcd-cluster, as in etcd's tools)."
      })
  private String token;

  @Option(
      names = "--initial-advertise-peer-urls",
      paramLabel = "URL,...",
      description = "This member's peer URLs (default: http://localhost:2380).")
  private String peerUrls;

  @Mixin private EncryptionFlags encryption;

  /** Whether the new member is encrypted. */
  boolean hasKey() {
    return !encryption.arguments().isEmpty();
  }

  private BalsaConfig config() {
    BalsaConfig.Builder builder = BalsaConfig.builder();
    set(builder, MemberSettings.NAME, name);
    set(builder, MemberSettings.DATA_DIR, dataDir);
    set(builder, MemberSettings.WAL_DIR, walDir);
    set(builder, ClusterSettings.INITIAL_CLUSTER, initialCluster);
    set(builder, ClusterSettings.INITIAL_CLUSTER_TOKEN, token);
    set(builder, ClusterSettings.INITIAL_ADVERTISE_PEER_URLS, urls(peerUrls));
    return builder.build();
  }

  private static <T> void set(BalsaConfig.Builder builder, Setting<T> setting, T given) {
    if (given != null) {
      builder.set(setting, given);
    }
  }

  private static List<URI> urls(String text) {
    try {
      return text == null ? null : Arrays.stream(text.split(",", -1)).map(URI::create).toList();
    } catch (IllegalArgumentException e) {
      throw new ConfigException("--initial-advertise-peer-urls: " + e.getMessage());
    }
  }

  /**
   * The new member.
   *
   * @throws ConfigException if the flags contradict each other
   */
  RestoreConfig memberConfig() {
    String given = config().get(ClusterSettings.INITIAL_CLUSTER_TOKEN);
    return memberConfig(revision -> given);
  }

  /**
   * @param tokenAt gives the token for the IDs, from the restored revision
   */
  private RestoreConfig memberConfig(LongFunction<String> tokenAt) {
    BalsaConfig config = config();
    config.initialCluster().verify(config.name(), config.initialAdvertisePeerUrls(), List::equals);
    List<MemberInfo> members = new ArrayList<>();
    config
        .initialCluster()
        .peerUrls()
        .forEach(
            (member, urls) -> {
              List<String> texts = urls.stream().map(URI::toString).toList();
              members.add(new MemberInfo(0, member, texts, List.of(), false));
            });
    return new RestoreConfig(
        config.name(),
        config.dataDir(),
        config.walDir(),
        revision -> withNewIds(members, tokenAt.apply(revision)),
        encryption::create);
  }

  private static List<MemberInfo> withNewIds(List<MemberInfo> members, String token) {
    return members.stream()
        .map(
            member ->
                new MemberInfo(
                    MemberIds.memberId(member.peerUrls(), token, null),
                    member.name(),
                    member.peerUrls(),
                    member.clientUrls(),
                    member.learner()))
        .sorted((a, b) -> Long.compareUnsigned(a.id(), b.id()))
        .toList();
  }

  /**
   * The new member, in a cluster that must not be confused with the one that was backed up.
   *
   * @throws ConfigException if the flags contradict each other
   */
  RestoreConfig restoredMemberConfig() {
    if (token != null) {
      return memberConfig();
    } else if (initialCluster == null) {
      // A cluster of one member need not agree with other machines.
      String random = "restored-" + new SecureRandom().nextLong();
      return memberConfig(revision -> random);
    }
    // Every machine restores the same revision, and so computes the same IDs.
    return memberConfig(revision -> "restored-r" + revision);
  }
}
