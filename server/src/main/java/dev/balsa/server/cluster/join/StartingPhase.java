package dev.balsa.server.cluster.join;

import dev.balsa.server.cluster.join.JoinProto.Report;
import dev.balsa.server.cluster.join.JoinProto.Stored;

/** The member knows who it is and is being started. It already prevents any other founding. */
record StartingPhase(JoinContext context) implements Phase {

  @Override
  public Report report() {
    Stored stored = context.file().content();
    Report.Builder report = context.report(stored.getMemberId()).setHasData(true);
    if (stored.getDecided()) {
      report.setFounding(stored.getAccepted());
    }
    return report.build();
  }
}
