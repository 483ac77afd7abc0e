package dev.balsa.server.cluster.join;

import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.ClusterSettings;
import dev.balsa.server.config.JoinSettings;
import dev.balsa.server.config.MemberSettings;
import dev.balsa.server.config.PeerTlsSettings;
import dev.balsa.server.config.UnsafeSettings;
import dev.balsa.server.config.UrlList;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The settings of a {@link Joiner}.
 *
 * @param clusterName members of other names are ignored
 * @param peerUrls where this member can be reached now
 * @param votersGiven whether {@code voters} is set explicitly, and so has to fit the cluster
 * @param founders how many members that may found a cluster it takes to do so
 * @param forgetNanos how long a member that has left the join list still holds up a founding
 * @param electionNanos the election timeout, by which the operator says how slow links and disks
 *     are
 * @param peerCertificates whether the peer port accepts only callers with a valid certificate
 * @param insecure whether the operator allows connections without the secret's TLS
 */
public record JoinConfig(
    String clusterName,
    String name,
    List<String> peerUrls,
    String zone,
    int voters,
    boolean votersGiven,
    int founders,
    boolean mayFound,
    boolean ephemeral,
    long forgetNanos,
    long electionNanos,
    JoinSecret secret,
    boolean peerCertificates,
    boolean insecure,
    boolean forceNewCluster,
    Path dataDir,
    Path walDir) {

  public JoinConfig {
    peerUrls = peerUrls.stream().sorted().toList();
  }

  /** Takes the values from the operator's settings. */
  public static JoinConfig of(BalsaConfig config, JoinSecret secret) {
    int voters = Math.toIntExact(config.get(JoinSettings.VOTERS));
    int founders = Math.toIntExact(config.get(JoinSettings.FOUNDERS));
    return new JoinConfig(
        config.get(ClusterSettings.INITIAL_CLUSTER_TOKEN),
        config.name(),
        config.initialAdvertisePeerUrls().stream().map(URI::toString).toList(),
        config.get(MemberSettings.ZONE).strip(),
        voters,
        config.isGiven(JoinSettings.VOTERS),
        founders == 0 ? voters : founders,
        JoinSettings.mayFound(config),
        config.get(JoinSettings.EPHEMERAL),
        JoinSettings.voterTimeout(config).toNanos(),
        config.electionTimeout().toNanos(),
        secret,
        checksCertificates(config),
        config.get(JoinSettings.INSECURE),
        config.get(UnsafeSettings.FORCE_NEW_CLUSTER),
        config.dataDir(),
        config.walDir());
  }

  /** A timeout that is as many times longer than usual as the election timeout is over a second. */
  long scaledMillis(long usualMillis) {
    return Math.max(
        usualMillis, usualMillis * TimeUnit.NANOSECONDS.toMillis(electionNanos) / 1_000);
  }

  /**
   * The timeout of a call, which may go on after its caller has stopped waiting. A call opens a
   * connection, which takes up to six round trips with a join secret.
   */
  long callMillis(long usualMillis) {
    long longestRoundTripMillis = 2_000;
    return Math.max(6 * longestRoundTripMillis, scaledMillis(usualMillis));
  }

  /** What is wrong with these settings if authentication is enabled; empty if nothing is. */
  public static String authWarning(BalsaConfig config) {
    boolean open =
        JoinSettings.isOn(config) && !JoinSettings.hasSecret(config) && !checksCertificates(config);
    return open ? Admission.UNPROTECTED : "";
  }

  /**
   * Whether only holders of the secret may use the peer port, whatever the member's files say: they
   * may be restored ones, or wait for a voter that never returns.
   */
  public static boolean isClosed(BalsaConfig config) {
    return isClosed(
        JoinSettings.hasSecret(config),
        config.get(JoinSettings.INSECURE),
        checksCertificates(config));
  }

  boolean isClosed() {
    return isClosed(secret.isSet(), insecure, peerCertificates);
  }

  private static boolean isClosed(boolean hasSecret, boolean insecure, boolean certificates) {
    return hasSecret && !insecure && !certificates;
  }

  private static boolean checksCertificates(BalsaConfig config) {
    return config.listenPeerUrls().stream().allMatch(UrlList::isSecure)
        && !config.get(PeerTlsSettings.PEER_CERT_FILE).isEmpty()
        && !config.get(PeerTlsSettings.PEER_TRUSTED_CA_FILE).isEmpty();
  }
}
