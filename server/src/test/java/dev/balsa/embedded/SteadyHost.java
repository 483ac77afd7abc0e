package dev.balsa.embedded;

import dev.balsa.client.Get;
import dev.balsa.client.Kv;
import dev.balsa.client.Reply;
import dev.balsa.client.Watch;
import java.nio.file.Path;
import java.util.stream.IntStream;

/**
 * An application that writes, watches and lists 2,000 values of 2 KB, and prints its largest live
 * heap.
 */
final class SteadyHost {
  private SteadyHost() {}

  /** Takes the directory, the join list and the peer port. */
  public static void main(String[] args) {
    String value = "x".repeat(2_000);
    try (EmbeddedBalsa balsa =
        EmbeddedBalsa.builder()
            .directory(Path.of(args[0]))
            .join(args[1])
            .port(Integer.parseInt(args[2]))
            .start()) {
      Kv kv = balsa.client().kv();
      var unused = balsa.client().watches().listen(Watch.prefix("k/"), batch -> {});
      long mostBytes = 0;
      for (int round = 0; round < 12; round++) {
        for (int first = 0; first < 2_000; first += 100) {
          IntStream.range(first, first + 100)
              .mapToObj(i -> kv.put("k/" + i, value))
              .toList()
              .forEach(Reply::await);
        }
        // Not last: the thread that delivers a list still holds it for a moment after await().
        IntStream.range(0, 3).forEach(i -> kv.get(Get.prefix("k/")).await());
        IntStream.range(0, 2_000).forEach(i -> kv.get(Get.key("k/" + i).serializable()).await());
        System.gc();
        mostBytes =
            Math.max(
                mostBytes, Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory());
      }
      System.out.println(mostBytes);
    }
  }
}
