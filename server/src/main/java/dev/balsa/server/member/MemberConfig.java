package dev.balsa.server.member;

import dev.balsa.server.member.membership.AutopilotConfig;
import dev.balsa.server.state.apply.MemberInfo;
import dev.balsa.server.state.auth.AuthConfig;
import dev.balsa.server.storage.store.HeapShare;
import dev.balsa.wal.WalConfig;
import dev.balsa.watch.WatchConfig;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * A member's identity, the location of its log, and its settings.
 *
 * @param name its name
 * @param memberId its id at the first start; afterwards the id in the log is used
 * @param firstMembers the first configuration, this member included; ignored when a log exists
 * @param clientUrls its client URLs, published to the cluster
 * @param clusterVersion the cluster version that the leader sets if there is none yet
 * @param membership settings for membership changes
 * @param auth settings for authentication tokens
 * @param heap its share of the Java heap
 * @param wholeRevisionBytes the largest revision that a watcher gets in one piece
 */
public record MemberConfig(
    String name,
    long memberId,
    List<MemberInfo> firstMembers,
    List<String> clientUrls,
    String clusterVersion,
    Path walDirectory,
    WalConfig wal,
    WatchConfig watch,
    NodeConfig node,
    Membership membership,
    AuthConfig auth,
    HeapShare heap,
    long wholeRevisionBytes) {

  /** A member without a limit for its heap. */
  public MemberConfig(
      String name,
      long memberId,
      List<MemberInfo> firstMembers,
      List<String> clientUrls,
      String clusterVersion,
      Path walDirectory,
      WalConfig wal,
      WatchConfig watch,
      NodeConfig node,
      Membership membership,
      AuthConfig auth) {
    this(
        name,
        memberId,
        firstMembers,
        clientUrls,
        clusterVersion,
        walDirectory,
        wal,
        watch,
        node,
        membership,
        auth,
        HeapShare.UNLIMITED,
        watch.recentBytes() / 4);
  }

  /**
   * Settings for membership changes.
   *
   * @param strict whether changes that would cost the quorum are refused
   * @param maxLearners the most learners when a client asks this member to add another
   * @param joined the cluster that this member joins; empty if it starts a new one
   * @param forceNewCluster whether to remove all other members at the start
   * @param peerUrls this member's peer URLs, used if the log has none
   * @param originCheck called at every start except the first
   * @param observer whether this member serves clients even as a learner
   * @param autopilot settings for a cluster that manages its own membership
   * @param foundingVoters the number of voters that the first log of a self-managing cluster
   *     stores; 0 for any other first log
   * @param beginsRaised whether this member founds a cluster that raises its revision before it
   *     serves
   */
  public record Membership(
      boolean strict,
      int maxLearners,
      Optional<JoinedCluster> joined,
      boolean forceNewCluster,
      List<String> peerUrls,
      OriginCheck originCheck,
      boolean observer,
      AutopilotConfig autopilot,
      int foundingVoters,
      boolean beginsRaised) {

    /** etcd's defaults. */
    public static final Membership DEFAULT = new Membership(true, 1, false, List.of());

    public Membership {
      peerUrls = List.copyOf(peerUrls);
      observer = observer || autopilot.enabled();
    }

    /** Settings for a member of a new cluster. */
    public Membership(
        boolean strict, int maxLearners, boolean forceNewCluster, List<String> peerUrls) {
      this(
          strict,
          maxLearners,
          Optional.empty(),
          forceNewCluster,
          peerUrls,
          OriginCheck.NONE,
          false,
          AutopilotConfig.OFF,
          0,
          false);
    }

    /** Returns a copy for a member that joins a running cluster. */
    public Membership joining(JoinedCluster cluster) {
      return with(Optional.of(cluster), originCheck, observer);
    }

    /** Returns a copy that sets whether the member serves clients even as a learner. */
    public Membership observing(boolean wanted) {
      return with(joined, originCheck, wanted);
    }

    /** Returns a copy with other settings for the autopilot. */
    public Membership managing(AutopilotConfig wanted) {
      return new Membership(
          strict,
          maxLearners,
          joined,
          forceNewCluster,
          peerUrls,
          originCheck,
          observer,
          wanted,
          foundingVoters,
          beginsRaised);
    }

    private Membership with(Optional<JoinedCluster> cluster, OriginCheck check, boolean observing) {
      return new Membership(
          strict,
          maxLearners,
          cluster,
          forceNewCluster,
          peerUrls,
          check,
          observing,
          autopilot,
          foundingVoters,
          beginsRaised);
    }

    Membership withoutForce() {
      return new Membership(
          strict,
          maxLearners,
          joined,
          false,
          peerUrls,
          originCheck,
          observer,
          autopilot,
          foundingVoters,
          beginsRaised);
    }

    private Membership founding(int voters, boolean raised) {
      return new Membership(
          strict,
          maxLearners,
          joined,
          forceNewCluster,
          peerUrls,
          originCheck,
          observer,
          autopilot,
          voters,
          raised);
    }
  }

  public MemberConfig {
    firstMembers = List.copyOf(firstMembers);
    clientUrls = List.copyOf(clientUrls);
  }

  /**
   * Returns a copy for a member that joins a running cluster.
   *
   * @param id the id that the cluster has assigned to it
   */
  public MemberConfig joining(long id, JoinedCluster cluster) {
    return with(id, List.of(), membership.joining(cluster));
  }

  /**
   * Returns a copy for a founder of a self-managing cluster.
   *
   * @param voters the number of voters that the founders agreed on
   * @param raised whether the cluster raises its revision before it serves
   */
  public MemberConfig founding(long id, List<MemberInfo> founders, int voters, boolean raised) {
    return with(id, founders, membership.founding(voters, raised));
  }

  /**
   * Returns a copy for a member that has started before, and whose data may belong to another
   * cluster.
   */
  public MemberConfig withOriginCheck(OriginCheck check) {
    return with(
        memberId, firstMembers, membership.with(membership.joined(), check, membership.observer()));
  }

  /** Returns a copy that ignores {@code --force-new-cluster}. */
  public MemberConfig withoutForce() {
    return with(memberId, firstMembers, membership.withoutForce());
  }

  private MemberConfig with(long id, List<MemberInfo> members, Membership other) {
    return new MemberConfig(
        name,
        id,
        members,
        clientUrls,
        clusterVersion,
        walDirectory,
        wal,
        watch,
        node,
        other,
        auth,
        heap,
        wholeRevisionBytes);
  }
}
