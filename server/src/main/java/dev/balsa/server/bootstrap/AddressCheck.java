package dev.balsa.server.bootstrap;

import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.ClusterSettings;
import dev.balsa.server.config.JoinSettings;
import dev.balsa.server.config.UnsafeSettings;
import dev.balsa.server.member.ClusterView;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.state.apply.MemberInfo;
import java.net.URI;
import java.util.List;

/**
 * Warns where the peer URLs in the flags differ from those in the member list. After the first
 * start only the list counts, which surprises an operator whose machines have new addresses.
 */
record AddressCheck(BalsaConfig config, ClusterView cluster) {

  private static final Log LOG = Log.of(AddressCheck.class);

  /** Compares the URLs of all members, for a member that finds no leader. */
  void withoutLeader() {
    for (MemberInfo member : cluster.members()) {
      List<String> configured = configured(member);
      if (differ(configured, member)) {
        LOG.warn(
            "the peer URLs in the flags differ from the stored member list, and only the list"
                + " counts; if the addresses have changed, run member update, or without a quorum "
                + "see 'Change the addresses of all members' in operations.md",
            "member",
            member.name(),
            "stored",
            String.join(",", member.peerUrls()),
            "flags",
            String.join(",", configured));
      }
    }
  }

  /** Compares this member's own URLs, once its member list is up to date. */
  void whenReady() {
    for (MemberInfo member : cluster.members()) {
      if (isNamesake(member)) {
        LOG.warn(
            "another member has the same name, and may be removed as this one's predecessor if it is"
                + " unreachable for --balsa-voter-timeout; if it is another machine, give each its"
                + " own --name",
            "name",
            member.name(),
            "peer-urls",
            String.join(",", member.peerUrls()));
      }
      if (member.id() == cluster.memberId() && differ(configured(member), member)) {
        LOG.warn(
            (config.get(UnsafeSettings.FORCE_NEW_CLUSTER)
                    ? "--force-new-cluster keeps the stored peer URLs"
                    : "the member list keeps the stored peer URLs")
                + ", which differ from --initial-advertise-peer-urls; other members dial the"
                + " stored ones until you change them",
            "stored",
            String.join(",", member.peerUrls()),
            "command",
            "balsactl member update %x --peer-urls %s"
                .formatted(member.id(), String.join(",", configured(member))));
      }
    }
  }

  private boolean isNamesake(MemberInfo member) {
    return JoinSettings.isOn(config)
        && member.id() != cluster.memberId()
        && member.name().equals(config.name())
        && config.initialAdvertisePeerUrls().stream()
            .noneMatch(url -> member.peerUrls().contains(url.toString()));
  }

  /** The URLs that the flags give a member; empty if they give none. */
  private List<String> configured(MemberInfo member) {
    if (JoinSettings.isOn(config)) {
      return List.of(); // the member list follows the addresses by itself
    }
    List<URI> urls = List.of();
    if (member.id() == cluster.memberId()) {
      if (config.isGiven(ClusterSettings.INITIAL_ADVERTISE_PEER_URLS)) {
        urls = config.initialAdvertisePeerUrls();
      }
    } else if (config.isGiven(ClusterSettings.INITIAL_CLUSTER)) {
      urls = config.initialCluster().peerUrls().getOrDefault(member.name(), List.of());
    }
    return urls.stream().map(URI::toString).toList();
  }

  private static boolean differ(List<String> configured, MemberInfo member) {
    return !configured.isEmpty() && !PeerUrls.same(configured, member.peerUrls());
  }
}
