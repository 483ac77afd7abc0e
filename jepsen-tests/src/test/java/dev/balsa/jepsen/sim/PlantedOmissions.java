package dev.balsa.jepsen.sim;

import dev.balsa.mvcc.backend.Batch;
import dev.balsa.mvcc.backend.MemoryBackend;
import dev.balsa.mvcc.backend.Space;
import dev.balsa.server.api.audit.AuditFilter;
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
