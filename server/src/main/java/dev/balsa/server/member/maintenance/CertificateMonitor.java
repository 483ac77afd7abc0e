package dev.balsa.server.member.maintenance;

import dev.balsa.server.member.MemberParts;
import dev.balsa.server.member.health.ClusterHealth;
import dev.balsa.server.member.health.HealthBoard;
import dev.balsa.server.member.tasks.PeriodicTask;
import dev.balsa.server.member.tasks.TaskRun;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.platform.tls.PortCertificates;
import dev.balsa.server.platform.tls.Validity;
import java.time.Instant;

/**
 * Shows when the certificates of a port expire, or cannot be loaded. Nothing else would: open
 * connections keep working, so the outage comes with a later restart.
 */
final class CertificateMonitor implements PeriodicTask {
  private static final Log LOG = Log.of(CertificateMonitor.class);

  /** A certificate and its key are replaced one after the other. */
  private static final int TOLERATED_FAILURES = 5;

  private final MemberParts member;
  private final String port;
  private final PortCertificates files;
  private int failures;
  private String shown = "";

  /**
   * @param port {@code client} or {@code peer}
   */
  CertificateMonitor(MemberParts member, String port, PortCertificates files) {
    this.member = member;
    this.port = port;
    this.files = files;
  }

  @Override
  public void run(TaskRun run) {
    run.inBackground(member.api().background(), this::check);
  }

  private void check() {
    PortCertificates.Status status = files.check();
    show(status.validity());
    HealthBoard board = member.api().cluster().health();
    if (files.outgoing() != null) {
      board.setTlsReloads(status.reloads());
    }
    failures = status.error().isPresent() ? failures + 1 : 0;
    String kind = port + "-tls-files";
    if (failures > TOLERATED_FAILURES) {
      board.alarm(
          kind,
          "member %s cannot load the TLS files of its %s port (%s): correct them before you restart it"
              .formatted(member.config().name(), port, status.error().orElseThrow()));
    } else {
      board.clear(kind);
    }
  }

  private void show(Validity valid) {
    member
        .metrics()
        .cluster
        .certificateExpiry
        .labels(port)
        .set((double) valid.until().getEpochSecond());
    Instant now = Instant.ofEpochMilli(member.environment().clock().wallMillis());
    HealthBoard board = member.api().cluster().health();
    String kind = ClusterHealth.certificateKind(port);
    String subject =
        "the %s certificate of member %s in %s"
            .formatted(port, member.config().name(), valid.file());
    String text = "";
    if (now.isAfter(valid.until())) {
      text =
          subject
              + " expired at "
              + valid.until()
              + ", so new connections fail: renew it before you restart any member";
      board.alarm(kind, text);
    } else if (valid.isEnding(now)) {
      text = subject + " expires at " + valid.until() + ": renew it";
      board.notice(kind, text);
    } else {
      board.clear(kind);
    }
    if (!text.isEmpty() && !text.equals(shown)) {
      LOG.warn(text);
    }
    shown = text;
  }
}
