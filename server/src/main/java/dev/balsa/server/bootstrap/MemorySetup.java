package dev.balsa.server.bootstrap;

import dev.balsa.mvcc.ReaderMemory;
import dev.balsa.mvcc.Store;
import dev.balsa.server.api.calls.MemoryAccount;
import dev.balsa.server.config.BackupSettings;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.MemorySettings;
import dev.balsa.server.member.Member;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.platform.memory.MemoryPlan;
import dev.balsa.server.platform.metrics.Metrics;
import dev.balsa.server.platform.metrics.SampledFamily.Reading;
import dev.balsa.server.storage.store.HeapShare;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/** Opens a member's {@link MemoryAccount}, and shows its plan in the log and in the metrics. */
final class MemorySetup {
  private static final Log LOG = Log.of(ServerComponents.class);

  /** The archive's copies of a chunk while it packs one. */
  private static final int ARCHIVE_COPIES = 5;

  private record Purpose(String name, long budgetBytes, LongSupplier usedBytes) {}

  private MemorySetup() {}

  static MemoryAccount open(BalsaConfig config, Member member, Metrics metrics) {
    MemoryPlan plan = MemorySettings.plan(config);
    Store store = member.store();
    LongSupplier share = member.heap()::totalBytes;
    LongSupplier tokens = member.api().authority().tokens()::heapBytes;
    long backups = BackupSettings.isOn(config) ? ARCHIVE_COPIES * plan.archiveChunkBytes() : 0;
    MemoryAccount account =
        new MemoryAccount(
            plan,
            () ->
                share.getAsLong() + tokens.getAsLong() + ReaderMemory.pinnedBytes(store) + backups);
    List<Purpose> purposes =
        List.of(
            new Purpose("base", plan.baseBytes(), plan::baseBytes),
            new Purpose("share", plan.shareBytes(), share),
            new Purpose("caches", plan.cacheBytes(), () -> ReaderMemory.cacheBytes(store)),
            new Purpose("log", plan.logBytes(), member::logBytes),
            new Purpose("events", plan.eventBytes(), member::eventBytes),
            new Purpose(
                "work",
                plan.workBytes(),
                () -> account.usedBytes() + ReaderMemory.pinnedBytes(store)));
    metrics.server.memoryBytes.from(
        () -> purposes.stream().flatMap(MemorySetup::readings).toList());
    List<Object> fields =
        new ArrayList<>(
            List.of(
                "heap",
                HeapShare.text(plan.heapBytes()),
                "budget",
                HeapShare.text(plan.budgetBytes())));
    purposes.forEach(
        each -> fields.addAll(List.of(each.name(), HeapShare.text(each.budgetBytes()))));
    LOG.info("memory plan", fields.toArray());
    return account;
  }

  private static Stream<Reading> readings(Purpose purpose) {
    return Stream.of(
        new Reading(List.of(purpose.name(), "budget"), (double) purpose.budgetBytes()),
        new Reading(List.of(purpose.name(), "used"), (double) purpose.usedBytes().getAsLong()));
  }
}
