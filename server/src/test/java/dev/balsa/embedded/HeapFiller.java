package dev.balsa.embedded;

import dev.balsa.client.Kv;
import dev.balsa.client.PutResult;
import dev.balsa.client.Reply;
import dev.balsa.client.RetryLaterException;
import java.util.ArrayList;
import java.util.List;

/** An application that writes to a store on the heap until it refuses, or for three heaps. */
final class HeapFiller {

  private static final int BYTES_IN_FLIGHT = 100_000;

  private HeapFiller() {}

  /** Takes the size of a value, the number of different keys, and whether to keep all history. */
  public static void main(String[] args) {
    String value = "x".repeat(Integer.parseInt(args[0]));
    int keys = Integer.parseInt(args[1]);
    EmbeddedBalsa.Builder builder = EmbeddedBalsa.builder();
    if (Boolean.parseBoolean(args[2])) {
      builder.flag("auto-compaction-retention", "0");
    }
    try (EmbeddedBalsa balsa = builder.start()) {
      Kv kv = balsa.client().kv();
      int written = 0;
      try {
        while ((long) written * value.length() < 3 * Runtime.getRuntime().maxMemory()) {
          List<Reply<PutResult>> puts = new ArrayList<>();
          for (int i = 0; i <= BYTES_IN_FLIGHT / (value.length() + 200); i++) {
            puts.add(kv.put(String.valueOf(written++ % keys), value));
          }
          puts.forEach(Reply::await);
        }
      } catch (RetryLaterException refused) {
        System.out.println("refused: " + refused.getMessage());
      }
      System.out.println("still readable: " + kv.get("0").await().isPresent());
      System.gc();
      Runtime jvm = Runtime.getRuntime();
      long percent = 100 * (jvm.totalMemory() - jvm.freeMemory()) / jvm.maxMemory();
      System.out.println("heap in use after " + written + " puts: " + percent + "%");
    }
  }
}
