package dev.balsa.server.cluster.join;

import dev.balsa.server.cluster.join.JoinProto.Peer;
import dev.balsa.server.cluster.join.JoinProto.Proposal;
import dev.balsa.server.cluster.join.JoinProto.Report;
import dev.balsa.server.cluster.join.JoinProto.Report.BackupState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The next step towards a new cluster, as a function of the reports of all members, which are all
 * empty. The package's documentation has the protocol.
 */
final class Founding {

  /** What a member does next. */
  sealed interface Step {}

  /** Nothing, for this reason. */
  record Wait(String reason) implements Step {}

  /** It stores the proposal. */
  record Accept(Proposal proposal) implements Step {}

  /** All participants hold the proposal that it holds. */
  record Agreed() implements Step {}

  private final Report self;
  private final List<Report> all;

  private Founding(Report self, List<Report> others) {
    this.self = self;
    this.all = new ArrayList<>(others);
    all.add(self);
    all.sort(Comparator.comparingLong(report -> report.getSelf().getId()));
  }

  /**
   * @param needed how many members that may found a cluster it takes
   */
  static Step next(Report self, List<Report> others, int needed) {
    Founding founding = new Founding(self, others);
    return founding.obstacle(needed).<Step>map(Wait::new).orElseGet(founding::vote);
  }

  private Optional<String> obstacle(int needed) {
    String differing = names(report -> report.getVoters() != self.getVoters());
    if (!differing.isEmpty()) {
      return Optional.of(
          "--balsa-voters is %d here and different on %s; give all members the same number"
              .formatted(self.getVoters(), differing));
    }
    long eligible = all.stream().filter(report -> report.getSelf().getMayFound()).count();
    if (eligible < needed) {
      return Optional.of(
          "founding a cluster takes %d members, and the join list leads to %d%s"
              .formatted(needed, eligible, eligible < all.size() ? " that may found one" : ""));
    }
    String unchecked = names(report -> report.getBackups() == BackupState.UNCHECKED);
    if (!unchecked.isEmpty()) {
      return Optional.of("the search for backups has not finished on " + unchecked);
    }
    Optional<Report> disputed = all.stream().filter(Report::getBackupsDisputed).findFirst();
    if (disputed.isPresent()) {
      return disputed.map(this::backupReason);
    } else if (restorer().isPresent()) {
      return unrelatedBackups(restorer().get());
    }
    return all.stream()
        .filter(report -> report.getBackups() != BackupState.ABSENT)
        .min(Comparator.comparing(report -> !report.equals(self)))
        .map(this::backupReason);
  }

  /** Members with directories of their own may have the backups of different clusters. */
  private Optional<String> unrelatedBackups(Report restorer) {
    List<Long> known = restorer.getBackupFoundingsList();
    String others =
        names(
            report ->
                report.getBackupFoundingsCount() > 0
                    && report.getBackupFoundings(0) != 0
                    && !known.isEmpty()
                    && known.getFirst() != 0
                    && !known.contains(report.getBackupFoundings(0)));
    return others.isEmpty()
        ? Optional.empty()
        : Optional.of(
            ("%s and %s have different backups: several clusters of this name may each have writes"
                    + " that the others lack. Move away those that you give up")
                .formatted(others, Reports.describe(restorer.getSelf())));
  }

  private String backupReason(Report report) {
    String reason =
        report.getBackups() == BackupState.RESTORABLE
            ? "a backup exists, but this member may not found a cluster (--balsa-bootstrap)"
            : report.getBackupReason();
    if (report.equals(self)) {
      return reason;
    }
    // A StatefulSet replaces no further pod while the first new one is not ready.
    String advice =
        report.getBackups() == BackupState.BLOCKING && self.getBackups() == BackupState.ABSENT
            ? "; this member finds no backups and no error: if its settings are the corrected ones,"
                + " restart the others with them (in Kubernetes, delete their pods)"
            : "";
    return Reports.describe(report.getSelf()) + " says: " + reason + advice;
  }

  private Optional<Report> restorer() {
    return all.stream()
        .filter(report -> report.getBackups() == BackupState.RESTORABLE)
        .filter(report -> report.getSelf().getMayFound())
        .max(Comparator.comparingLong(Report::getBackupFreshness));
  }

  private Step vote() {
    long round = all.stream().mapToLong(report -> report.getAccepted().getRound()).max().orElse(0);
    Proposal current = proposal(round);
    boolean contested =
        all.stream()
            .map(Report::getAccepted)
            .anyMatch(other -> other.getRound() == round && !other.equals(current));
    if (contested) {
      return new Accept(proposal(round + 1));
    } else if (!self.getAccepted().equals(current)) {
      return new Accept(current);
    }
    String behind = names(report -> !report.getAccepted().equals(current));
    return behind.isEmpty()
        ? new Agreed()
        : new Wait("the list of founders has yet to be accepted by " + behind);
  }

  private Proposal proposal(long round) {
    Optional<Peer> restorer = restorer().map(Report::getSelf);
    return Proposal.newBuilder()
        .setRound(round)
        .setVoters(self.getVoters())
        .addAllParticipants(all.stream().map(Report::getSelf).toList())
        .addAllFounders(restorer.map(List::of).orElseGet(this::founders))
        .setRestore(restorer.isPresent())
        .build();
  }

  /**
   * Picks the voters: from as many zones as possible, and with lasting data if there is a choice.
   */
  private List<Peer> founders() {
    List<Peer> left =
        all.stream()
            .map(Report::getSelf)
            .filter(Peer::getMayFound)
            .collect(Collectors.toCollection(ArrayList::new));
    List<Peer> chosen = new ArrayList<>();
    Comparator<Peer> preference =
        Comparator.<Peer>comparingLong(
                peer ->
                    chosen.stream().filter(each -> each.getZone().equals(peer.getZone())).count())
            .thenComparing(Peer::getEphemeral)
            .thenComparing(Peer::getName);
    while (chosen.size() < self.getVoters() && !left.isEmpty()) {
      left.sort(preference);
      chosen.add(left.remove(0));
    }
    return chosen;
  }

  private String names(Predicate<Report> which) {
    return all.stream()
        .filter(which)
        .map(report -> Reports.describe(report.getSelf()))
        .sorted()
        .collect(Collectors.joining(", "));
  }
}
