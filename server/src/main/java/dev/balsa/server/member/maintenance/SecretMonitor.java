package dev.balsa.server.member.maintenance;

import dev.balsa.server.member.MemberParts;
import dev.balsa.server.member.health.HealthBoard;
import dev.balsa.server.member.tasks.PeriodicTask;
import dev.balsa.server.member.tasks.TaskRun;
import dev.balsa.server.platform.tls.SecretTls;
import java.util.Optional;

/** Loads a changed join secret, and shows a change that has failed or is not finished. */
final class SecretMonitor implements PeriodicTask {

  private static final String KIND = "join-secret-file";

  /** A file is empty for a moment while it is overwritten. */
  private static final int TOLERATED_FAILURES = 2;

  private final MemberParts member;
  private final SecretTls tls;
  private final boolean securesPeers;
  private int failures;

  /**
   * @param securesPeers whether connections between members depend on the secret's certificates
   */
  SecretMonitor(MemberParts member, SecretTls tls, boolean securesPeers) {
    this.member = member;
    this.tls = tls;
    this.securesPeers = securesPeers;
  }

  @Override
  public void run(TaskRun run) {
    run.inBackground(member.api().background(), this::check);
  }

  private void check() {
    Optional<String> error = tls.check();
    HealthBoard board = member.api().cluster().health();
    if (securesPeers) {
      board.setTlsReloads(tls.reloads());
    }
    failures = error.isPresent() ? failures + 1 : 0;
    String name = member.config().name();
    int secrets = tls.secrets().all().size();
    if (failures > TOLERATED_FAILURES) {
      board.alarm(
          KIND,
          "member %s cannot load its join secret (%s): correct the file before you restart it"
              .formatted(name, error.orElseThrow()));
    } else if (secrets > 1) {
      board.notice(
          KIND,
          "member %s accepts %d join secrets: finish the change, and remove the old one"
              .formatted(name, secrets));
    } else {
      board.clear(KIND);
    }
  }
}
