package dev.balsa.server.bootstrap;

import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.member.OriginCheck;
import dev.balsa.server.platform.errors.StartException;
import dev.balsa.server.state.apply.MemberInfo;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Rejects a data directory that contains a one-member cluster if {@code --initial-cluster} names
 * other members: it would serve old data and accept writes that the others never see. A member of a
 * larger cluster needs no such check, because it serves nothing without the others' votes.
 *
 * <p>Once a member has run, the setting alone proves nothing, because clusters grow and shrink. It
 * therefore counts only at the first start after a restore; later only the answers of the other
 * members count.
 */
final class RestoredDataCheck implements OriginCheck {

  /** Queries the members that {@code --initial-cluster} names. */
  @FunctionalInterface
  interface Others {
    /**
     * Queries all of them.
     *
     * @param timeoutMillis timeout for each of them
     * @return null if none of them answers
     */
    Cluster ask(long timeoutMillis) throws StartException;
  }

  /** A running cluster. */
  record Cluster(long id, List<MemberInfo> members) {
    Cluster {
      members = List.copyOf(members);
    }
  }

  /** The first call of a process that has just started can take a second by itself. */
  private static final long TIMEOUT_MILLIS = 3_000;

  /** Longer after a restore, when only the other members can tell where the data belong. */
  private static final long RESTORED_TIMEOUT_MILLIS = 10_000;

  private final BalsaConfig config;
  private final Others others;

  RestoredDataCheck(BalsaConfig config, Others others) {
    this.config = config;
    this.others = others;
  }

  @Override
  public void check(Origin origin) throws StartException {
    if (origin.members().size() > 1
        || config.initialCluster().peerUrlsWithout(config.name()).isEmpty()) {
      return;
    }
    Cluster running = others.ask(origin.justRestored() ? RESTORED_TIMEOUT_MILLIS : TIMEOUT_MILLIS);
    if (running != null && running.id() == origin.clusterId()) {
      return;
    }
    MemberInfo expected = running == null ? null : self(running);
    if (expected != null) {
      throw new StartException(
          "the data directory %s is a cluster of its own (%x), but the members in --initial-cluster run another one (%x) and expect this member. To join them: %s. %s"
              .formatted(
                  config.dataDir(),
                  origin.clusterId(),
                  running.id(),
                  join(running, expected),
                  standaloneHint()));
    } else if (origin.justRestored()
        && !config.initialCluster().peerUrls().containsKey(config.name())) {
      throw new StartException(
          "--initial-cluster %s does not contain this member's name %s: correct it, or set --name"
              .formatted(config.initialCluster(), config.name()));
    } else if (origin.justRestored()) {
      throw new StartException(
          "the data directory %s was restored for a cluster of one member, but --initial-cluster names %d. To restore it for all of them: %s, and then balsautl snapshot restore BACKUP --data-dir %s --name %s --initial-advertise-peer-urls %s --initial-cluster %s. %s"
              .formatted(
                  config.dataDir(),
                  config.initialCluster().peerUrls().size(),
                  moveAway(),
                  config.dataDir(),
                  config.name(),
                  ownUrls(),
                  config.initialCluster(),
                  standaloneHint()));
    }
  }

  private MemberInfo self(Cluster running) {
    List<String> own = ownUrlList();
    return running.members().stream()
        .filter(
            member -> member.name().equals(config.name()) || PeerUrls.same(own, member.peerUrls()))
        .findFirst()
        .orElse(null);
  }

  private String join(Cluster running, MemberInfo expected) {
    if (!expected.isStarted()) {
      return moveAway() + ", and start it with --initial-cluster-state existing";
    }
    return moveAway() + " && " + rebuild(running.members(), expected);
  }

  /**
   * The command that adds a member again that has lost its data. It names no directory, so it works
   * on any machine and without the member's encryption key.
   */
  static String rebuild(List<MemberInfo> members, MemberInfo lost) {
    String endpoints =
        members.stream()
            .filter(member -> member.id() != lost.id())
            .flatMap(member -> member.clientUrls().stream())
            .collect(Collectors.joining(","));
    return "balsactl --endpoints %s member rebuild --name %s".formatted(endpoints, lost.name());
  }

  private String moveAway() {
    Path directory = config.dataDir();
    return "mv %s %s.other".formatted(directory, directory);
  }

  private String standaloneHint() {
    return "To serve it as a cluster of its own anyway, start it with --initial-cluster "
        + ownUrlList().stream()
            .map(url -> config.name() + "=" + url)
            .collect(Collectors.joining(","));
  }

  private String ownUrls() {
    return String.join(",", ownUrlList());
  }

  private List<String> ownUrlList() {
    return config
        .initialCluster()
        .peerUrls()
        .getOrDefault(config.name(), config.initialAdvertisePeerUrls())
        .stream()
        .map(URI::toString)
        .toList();
  }
}
