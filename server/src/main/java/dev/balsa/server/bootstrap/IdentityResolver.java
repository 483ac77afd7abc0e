package dev.balsa.server.bootstrap;

import dev.balsa.server.cluster.peer.ClusterLookup;
import dev.balsa.server.cluster.peer.PeerTransport;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.ClusterSettings;
import dev.balsa.server.config.DiscoverySettings;
import dev.balsa.server.config.InitialCluster;
import dev.balsa.server.config.JoinSettings;
import dev.balsa.server.etcdcompat.peer.EtcdCluster;
import dev.balsa.server.etcdcompat.peer.EtcdLink;
import dev.balsa.server.etcdcompat.peer.EtcdLookup;
import dev.balsa.server.member.JoinedCluster;
import dev.balsa.server.member.MemberConfig;
import dev.balsa.server.platform.errors.StartException;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.state.apply.MemberIds;
import dev.balsa.server.state.apply.MemberInfo;
import dev.balsa.wal.WalConfig;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/**
 * Determines a member's identity: from its log, or at the first start from {@code
 * --initial-cluster} or discovery ({@link ClusterDiscovery}).
 *
 * <pre>
 *   a log exists   the log decides; the --initial-... and --discovery-... settings are ignored, except
 *                  by {@link RestoredDataCheck}
 *   new            a founding member, with ids derived from addresses and token. If the others know it
 *                  as a member that has run before, was removed or was added anew, the start fails
 *   existing       the member that the others list under its addresses; they tell its id and the
 *                  cluster's. Its log is empty, and it waits for the leader
 * </pre>
 */
final class IdentityResolver {

  private static final Log LOG = Log.of(IdentityResolver.class);

  /**
   * How long the others may take to say whether this member has run before. Longer than in etcd: a
   * member that starts without the data it has lost could vote a second time, and a busy machine
   * needs more than a second to answer.
   */
  private static final long BOOTSTRAP_MILLIS = 10_000;

  /** How long the others may take to list the members; the same as in etcd. */
  private static final int JOIN_MILLIS = 10_000;

  /** Members with the default election timeout connect within this time. */
  private static final long MIN_CONNECT_MILLIS = 2_000;

  private final BalsaConfig config;
  private final PeerTransport transport;
  private final EtcdLink etcd;

  /** A member that gave no answer because the join secrets differ; null if there is none. */
  private volatile URI withOtherSecret;

  /**
   * @param transport connects to Balsa members
   * @param etcd connects to etcd members
   */
  IdentityResolver(BalsaConfig config, PeerTransport transport, EtcdLink etcd) {
    this.etcd = etcd;
    this.config = config;
    this.transport = transport;
  }

  /**
   * Returns the configuration with which the member starts.
   *
   * @param log parameters of its log
   * @param hasLog whether it has started before
   * @throws IOException in etcd's words, if the cluster does not expect this member, or no member
   *     answers with the member list
   */
  MemberConfig resolve(WalConfig log, boolean hasLog) throws IOException {
    if (hasLog) {
      if (ClusterDiscovery.registers(config)) {
        LOG.warn(
            "discovery token is ignored since cluster already initialized; valid logs are found",
            "wal-dir",
            config.walDir());
      }
      LOG.info(
          "server has already been initialized",
          "data-dir",
          config.dataDir(),
          "ignored",
          "--initial-cluster, --initial-cluster-state, --initial-cluster-token,"
              + " --initial-advertise-peer-urls");
      return MemberConfigFactory.of(config, log)
          .withOriginCheck(new RestoredDataCheck(config, this::queryOthers));
    }
    return new IdentityResolver(ClusterDiscovery.begin(config), transport, etcd)
        .resolveFirstStart(log);
  }

  private MemberConfig resolveFirstStart(WalConfig log) throws IOException {
    MemberConfig initial = MemberConfigFactory.of(config, log);
    if (joins(config)) {
      config.initialCluster().verifyJoin(config.name());
      if (ClusterDiscovery.registers(config)) {
        throw new StartException(
            "discovery URL should not be set when joining existing initial cluster");
      }
      return join(initial);
    }
    config
        .initialCluster()
        .verify(config.name(), config.initialAdvertisePeerUrls(), PeerUrls::same);
    requireNotRunning(initial);
    return ClusterDiscovery.registers(config)
        ? MemberConfigFactory.of(ClusterDiscovery.join(config, initial.memberId()), log)
        : initial;
  }

  /** Whether the settings ask to join a running cluster. */
  static boolean joins(BalsaConfig config) {
    return config.get(ClusterSettings.INITIAL_CLUSTER_STATE).equals("existing");
  }

  /** Whether other members are expected; if not, the peer port opens when one joins. */
  static boolean expectsPeers(BalsaConfig config) {
    return config.initialCluster().peerUrls().size() > 1
        || DiscoverySettings.isAskedFor(config)
        || JoinSettings.isOn(config)
        || joins(config);
  }

  private List<URI> others() {
    return config.initialCluster().peerUrlsWithout(config.name());
  }

  /**
   * For a start that goes on without an answer, and so waits for hosts that are down. The election
   * timeout should cover four round trips.
   */
  private List<PeerSurvey.Response> ask(long timeoutMillis) throws StartException {
    int connectMillis = (int) Math.max(MIN_CONNECT_MILLIS, config.electionTimeout().toMillis() / 3);
    return survey(connectMillis).ask(others(), timeoutMillis, any -> true);
  }

  private PeerSurvey survey(int connectMillis) {
    return new PeerSurvey(
        transport,
        etcd,
        connectMillis,
        JoinSettings.hasSecret(config),
        url -> withOtherSecret = url);
  }

  /** Members with another secret do not say whether this one has run before, and lost its data. */
  private void requireSameSecret(List<PeerSurvey.Response> responses) throws StartException {
    if (responses.isEmpty() && withOtherSecret != null) {
      throw new StartException(
          withOtherSecret
              + " has another join secret: correct that address, or give all members the same secret");
    }
  }

  private RestoredDataCheck.Cluster queryOthers(long timeoutMillis) throws StartException {
    return ask(timeoutMillis).stream()
        .map(response -> new RestoredDataCheck.Cluster(response.clusterId(), response.members()))
        .findFirst()
        .orElse(null);
  }

  /** Refuses, before a log is written, to found a cluster that is running already. */
  private void requireNotRunning(MemberConfig founder) throws StartException {
    List<PeerSurvey.Response> responses = ask(BOOTSTRAP_MILLIS);
    requireSameSecret(responses);
    long clusterId =
        MemberIds.clusterId(founder.firstMembers().stream().map(MemberInfo::id).toList());
    for (PeerSurvey.Response response : responses) {
      // Founders have names from the beginning, but client URLs only once they have had a leader.
      if (response.members().stream().anyMatch(member -> !member.clientUrls().isEmpty())) {
        requireNewMember(response, founder.memberId(), clusterId);
      }
    }
    if (responses.stream().anyMatch(PeerSurvey.Response::etcdProtocol)) {
      LOG.warn(
          "--initial-cluster seems to name running etcd members; to join them, add this "
              + "member to their cluster and start it with --initial-cluster-state existing");
    }
  }

  private void requireNewMember(PeerSurvey.Response running, long memberId, long clusterId)
      throws StartException {
    List<String> own = config.initialAdvertisePeerUrls().stream().map(URI::toString).toList();
    MemberInfo self =
        running.members().stream()
            .filter(member -> member.id() == memberId)
            .findFirst()
            .or(
                () ->
                    running.members().stream()
                        .filter(member -> PeerUrls.same(own, member.peerUrls()))
                        .findFirst())
            .orElse(null);
    if (self == null) {
      if (running.clusterId() == clusterId) {
        throw new StartException(
            "cluster %x is running, and member %x was removed from it: add it with member add, and start it with --initial-cluster-state existing"
                .formatted(clusterId, memberId));
      }
    } else if (!self.clientUrls().isEmpty()) {
      // With another token it is a member of another cluster: it starts, as in etcd.
      if (self.id() == memberId || running.clusterId() == clusterId) {
        throw bootstrapped(running.members(), self);
      }
    } else if (self.id() != memberId) {
      throw new StartException(
          "cluster %x is running and expects this member under the ID %x, not %x: start it with --initial-cluster-state existing"
              .formatted(running.clusterId(), self.id(), memberId));
    }
  }

  /** It has lost its vote and the entries that it acknowledged; etcd may let it in again. */
  private StartException bootstrapped(List<MemberInfo> members, MemberInfo self) {
    LOG.error(
        "this member has run before and has lost its data; add it to the cluster again",
        "command",
        RestoredDataCheck.rebuild(members, self));
    return new StartException(
        "member " + Long.toHexString(self.id()) + " has already been bootstrapped");
  }

  private MemberConfig join(MemberConfig initial) throws StartException {
    List<PeerSurvey.Response> responses =
        survey(JOIN_MILLIS)
            .ask(others(), JOIN_MILLIS, each -> each.etcdProtocol() || awaitsThisMember(each));
    requireSameSecret(responses);
    // A member that lags may not have applied the addition yet, or the removal before it.
    ClusterLookup.Found found =
        responses.stream()
            .filter(response -> !response.etcdProtocol())
            .min(Comparator.comparing(response -> !awaitsThisMember(response)))
            .map(response -> new ClusterLookup.Found(response.clusterId(), response.members()))
            .orElse(null);
    String release = "";
    if (found == null) {
      // Without any answer all are asked once more, which logs the reason for each.
      List<URI> urls =
          responses.isEmpty()
              ? others()
              : responses.stream().map(PeerSurvey.Response::url).toList();
      EtcdLookup.Found theirs = EtcdLookup.ask(etcd, urls, JOIN_MILLIS);
      if (theirs != null) {
        ExposureCheck.requireProtectionWithEtcd(config);
        EtcdCluster.check(theirs, config);
        release = theirs.release();
        found = new ClusterLookup.Found(theirs.clusterId(), theirs.members());
      }
    }
    if (found == null) {
      throw new StartException(
          "cannot fetch cluster info from peer urls: could not retrieve cluster information from"
              + " the given URLs");
    }
    MemberInfo self = match(found);
    if (self.isStarted()) {
      throw bootstrapped(found.members(), self);
    }
    // The chosen list may itself be too old to show that this member has run before.
    for (PeerSurvey.Response response : responses) {
      for (MemberInfo member : response.members()) {
        if (member.id() == self.id() && member.isStarted()) {
          throw bootstrapped(response.members(), member);
        }
      }
    }
    LOG.info(
        "joining a cluster",
        "member-id",
        Long.toHexString(self.id()),
        "cluster-id",
        Long.toHexString(found.clusterId()),
        "learner",
        self.learner());
    return initial.joining(
        self.id(), new JoinedCluster(found.clusterId(), release, found.members()));
  }

  /** Whether the list has the expected size, and has this member as one that has not started. */
  private boolean awaitsThisMember(PeerSurvey.Response response) {
    InitialCluster listed = config.initialCluster();
    return (config.get(ClusterSettings.OBSERVER)
            || response.members().size() == listed.peerUrls().size())
        && response.members().stream()
            .anyMatch(
                member -> !member.isStarted() && config.name().equals(nameOf(listed, member)));
  }

  /**
   * Matches each member of the cluster with an entry of {@code --initial-cluster} by its addresses.
   * An observer needs only its own entry, because other observers may join at the same time.
   */
  private MemberInfo match(ClusterLookup.Found found) throws StartException {
    InitialCluster listed = config.initialCluster();
    if (config.get(ClusterSettings.OBSERVER)) {
      for (MemberInfo member : found.members()) {
        if (config.name().equals(nameOf(listed, member))) {
          return member;
        }
      }
    }
    if (listed.peerUrls().size() != found.members().size()) {
      LOG.warn(
          "--initial-cluster must name all members and this one, which has to be added there first:"
              + " member add prints it",
          "named",
          listed.peerUrls().size(),
          "members",
          found.members().size());
      throw invalid(found, "member count is unequal");
    }
    MemberInfo self = null;
    for (MemberInfo member : found.members()) {
      String name = nameOf(listed, member);
      if (name == null) {
        throw invalid(
            found,
            "PeerURLs: no match found for existing member ("
                + Long.toHexString(member.id())
                + ", "
                + member.peerUrls()
                + ")");
      }
      self = name.equals(config.name()) ? member : self;
    }
    if (self == null) {
      throw invalid(found, "PeerURLs: no member has those of " + config.name());
    }
    return self;
  }

  private static String nameOf(InitialCluster listed, MemberInfo member) {
    for (Map.Entry<String, List<URI>> each : listed.peerUrls().entrySet()) {
      List<String> urls = each.getValue().stream().map(URI::toString).toList();
      if (PeerUrls.same(urls, member.peerUrls())) {
        return each.getKey();
      }
    }
    return null;
  }

  private static StartException invalid(ClusterLookup.Found found, String why) {
    List<String> members = new ArrayList<>();
    for (MemberInfo member : found.members()) {
      members.add(Long.toHexString(member.id()) + "=" + String.join("|", member.peerUrls()));
    }
    return new StartException(
        "error validating peerURLs {ClusterID:"
            + Long.toHexString(found.clusterId())
            + " Members:"
            + members
            + "}: "
            + why);
  }
}
