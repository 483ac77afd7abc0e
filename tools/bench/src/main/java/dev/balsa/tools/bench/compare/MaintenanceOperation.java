package dev.balsa.tools.bench.compare;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Get;
import java.io.OutputStream;

/** Maintenance operations that an operator runs while clients continue. */
enum MaintenanceOperation {
  /** The baseline. */
  NOTHING("nothing else") {
    @Override
    void run(BalsaClient client) {}
  },

  /** Compacts the whole history; ends when it is removed from disk. */
  COMPACTION("a compaction") {
    @Override
    void run(BalsaClient client) {
      long revision = client.kv().get(Get.key("none")).await().header().revision();
      client.kv().compact(revision, true).await();
    }
  },

  SNAPSHOT("a snapshot") {
    @Override
    void run(BalsaClient client) {
      client.maintenance().snapshot(OutputStream.nullOutputStream()).await();
    }
  },

  /** Runs after the compaction, which leaves free space to release. */
  DEFRAGMENTATION("a defragmentation") {
    @Override
    void run(BalsaClient client) {
      client.maintenance().defragment(client.endpoints().get(0)).await();
    }
  };

  private final String words;

  MaintenanceOperation(String words) {
    this.words = words;
  }

  /** The name in the report. */
  String words() {
    return words;
  }

  abstract void run(BalsaClient client);
}
