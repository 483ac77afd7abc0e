package dev.balsa.server.cluster.join;

import dev.balsa.server.cluster.join.JoinProto.Recovery;
import dev.balsa.server.cluster.join.JoinProto.Report;
import dev.balsa.server.cluster.join.JoinProto.ReportOrBuilder;
import dev.balsa.server.cluster.join.JoinProto.Restore;
import java.util.List;

/**
 * Compares the origins of two members with data. {@code --force-new-cluster} keeps the cluster's
 * ID, so each use of it is recorded as a {@link Recovery}, which the survivor hands to every member
 * that it admits.
 */
record Lineage(Report self, Report other) {

  Lineage reversed() {
    return new Lineage(other, self);
  }

  /** The recoveries that the other member descends from and this one does not, oldest first. */
  List<Recovery> lacking() {
    return other.getRecoveriesList().stream()
        .filter(each -> self.getRecoveriesList().stream().noneMatch(r -> r.getId() == each.getId()))
        .toList();
  }

  /** Whether this member is the survivor of a recovery that the other one has no part in. */
  boolean hasLeftOther() {
    return reversed().lacking().stream()
        .anyMatch(each -> each.getSurvivor() == self.getSelf().getId());
  }

  /** Whether the two belong to different clusters, or to different histories of one. */
  boolean isSplit() {
    if (self.getClusterId() != other.getClusterId()) {
      return true;
    }
    boolean differ = !lacking().isEmpty() || !reversed().lacking().isEmpty();
    return differ && !isListed() && !reversed().isListed();
  }

  /**
   * A member that an early release admitted has no record of recoveries; the member list decides.
   */
  private boolean isListed() {
    long id = self.getSelf().getId();
    return !hasLeftOther() && other.getMembersList().stream().anyMatch(each -> each.getId() == id);
  }

  /** Whether this member has no leader, and the other's recovery has all its revisions. */
  boolean mayFollow() {
    return self.getClusterId() == other.getClusterId()
        && !self.getHasLeader()
        && reversed().lacking().isEmpty()
        && !lacking().isEmpty()
        && self.getRevision() <= lacking().get(0).getRevision();
  }

  /** Whether only an operator can bring the two together. */
  boolean needsOperator() {
    boolean undecided = isRecovering(self) || isRecovering(other);
    return isSplit() && !undecided && !mayFollow() && !reversed().mayFollow();
  }

  /** Whether a member has begun a recovery and does not serve yet. */
  static boolean isRecovering(ReportOrBuilder report) {
    return report.getRecoveriesList().stream().anyMatch(each -> each.getRevision() == 0);
  }

  /** Tells the operator where each side comes from, and which has writes that the other lacks. */
  String explain() {
    return "%s; %s".formatted(side(), reversed().side());
  }

  private String side() {
    String name = "%s (cluster %x)".formatted(self.getSelf().getName(), self.getClusterId());
    List<Recovery> own = reversed().lacking();
    Restore restore = self.getRestore();
    if (self.getRevision() == 0) {
      return name + " does not tell its revision";
    } else if (self.getClusterId() == other.getClusterId() && !own.isEmpty()) {
      long from = own.get(0).getRevision();
      long shared = lacking().isEmpty() ? from : Math.min(from, lacking().get(0).getRevision());
      long first = Math.max(from, own.get(0).getFirstRevision());
      return "%s was recovered with --force-new-cluster at revision %d and %s"
          .formatted(name, from, writesAfter(from > shared ? shared : first));
    } else if (self.getClusterId() == other.getClusterId() && !lacking().isEmpty()) {
      return name + " is the original and " + writesAfter(lacking().get(0).getRevision());
    } else if (self.hasRestore() && restore.getFromCluster() == other.getClusterId()) {
      return "%s is the restore, from the other's backups at revision %d, and %s"
          .formatted(name, restore.getFromRevision(), writesAfter(restore.getFirstRevision()));
    } else if (other.hasRestore() && other.getRestore().getFromCluster() == self.getClusterId()) {
      return name + " is the original and " + writesAfter(other.getRestore().getFromRevision());
    }
    return "%s %sis at revision %d and may have writes that the other lacks"
        .formatted(
            name, self.hasRestore() ? "was restored from backups, " : "", self.getRevision());
  }

  private String writesAfter(long shared) {
    return self.getRevision() > shared
        ? "has writes that the other lacks (revisions %d to %d)"
            .formatted(shared + 1, self.getRevision())
        : "has applied no revision that the other lacks";
  }
}
