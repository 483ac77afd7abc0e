package dev.balsa.jepsen.sim;

import dev.balsa.mvcc.backend.Batch;
import dev.balsa.mvcc.backend.MemoryBackend;
import dev.balsa.mvcc.backend.Space;
import dev.balsa.server.api.audit.AuditFilter;
import dev.balsa.server.config.AutoCompaction;
import dev.balsa.server.member.MaintenanceConfig;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Planted bugs that leave out something which no client of the key space sees. */
final class PlantedOmissions {

  private PlantedOmissions() {}

  /** Writes in transactions get no audit line. */
  static final class TransactionsNotAudited extends InjectionPoints {
    @Override
    AuditFilter auditFilter() {
      return new AuditFilter(List.of("writes", "!Txn"), List.of(), List.of());
    }
  }

  /** Every new leader gives the leases their full time again. */
  static final class NoLeaseCheckpoints extends InjectionPoints {
    @Override
    void beforeBoot(Machine machine) {
      MaintenanceConfig off =
          new MaintenanceConfig(
              0, 1_000, 0, false, 0, 0, 0, MaintenanceConfig.SpaceCompaction.NEVER, false);
      machine.changeFlags(
          machine.world.settings.node.withMaintenance(new AutoCompaction.Off(), 0, off), false);
    }
  }

  /** A snapshot lacks the dates of its revisions. */
  static final class SnapshotWithoutDates extends InjectionPoints {
    @Override
    void copied(MemoryBackend copy) {
      Batch batch = new Batch();
      copy.scan(
          Space.META,
          null,
          null,
          (key, value) -> {
            if (new String(key, StandardCharsets.ISO_8859_1).startsWith("balsaTimes")) {
              batch.delete(Space.META, key);
            }
            return true;
          });
      copy.write(batch);
    }
  }
}
