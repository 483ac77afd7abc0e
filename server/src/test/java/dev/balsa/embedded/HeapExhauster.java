package dev.balsa.embedded;

import dev.balsa.client.BalsaException;
import dev.balsa.client.Put;
import dev.balsa.programs.Ports;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * An application whose heap is full for a few seconds, with a single member or with two that need
 * each other.
 */
final class HeapExhauster {

  private static final long FULL_NANOS = TimeUnit.SECONDS.toNanos(4);
  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(90);

  private HeapExhauster() {}

  /** Takes a directory for the data, and the number of members. */
  public static void main(String[] args) {
    boolean single = args[1].equals("1");
    int[] ports = single ? new int[0] : Ports.free(2);
    List<EmbeddedBalsa> instances = new ArrayList<>();
    if (single) {
      instances.add(EmbeddedBalsa.builder().directory(Path.of(args[0], "single")).startAsync());
    }
    for (int port : ports) {
      instances.add(
          EmbeddedBalsa.builder()
              .directory(Path.of(args[0], String.valueOf(port)))
              .join("127.0.0.1:" + ports[0], "127.0.0.1:" + ports[1])
              .port(port)
              .voters(2)
              .startAsync());
    }
    instances.forEach(each -> write(each.ready().join()));
    Thread writer = new Thread(() -> keepWriting(instances.get(0)));
    writer.setDaemon(true);
    writer.start();
    exhaustHeap();
    writer.interrupt();
    long end = System.nanoTime() + PATIENCE_NANOS;
    while (!allWrite(instances)) {
      if (System.nanoTime() - end > 0) {
        Thread.getAllStackTraces()
            .forEach((thread, stack) -> System.out.println(thread + " " + List.of(stack)));
        throw new AssertionError(instances.stream().map(EmbeddedBalsa::state).toList());
      }
    }
    System.out.println("all members serve again");
    instances.forEach(EmbeddedBalsa::close);
  }

  private static boolean allWrite(List<EmbeddedBalsa> instances) {
    try {
      return instances.stream().allMatch(HeapExhauster::write);
    } catch (OutOfMemoryError overheadLimit) {
      return false; // G1 also fails the allocation whose collection has freed the heap
    }
  }

  /** An idle member needs no memory, and would not notice that there is none. */
  private static void keepWriting(EmbeddedBalsa balsa) {
    while (!Thread.currentThread().isInterrupted()) {
      try {
        var unused = write(balsa);
      } catch (OutOfMemoryError expected) {
        // The application tries again.
      }
    }
  }

  private static boolean write(EmbeddedBalsa balsa) {
    try {
      var unused = balsa.client().kv().put(Put.of("a", "1").idempotent()).await();
      return balsa.state() == EmbeddedState.RUNNING;
    } catch (BalsaException e) {
      System.out.println(balsa.state() + ": " + e);
      return false;
    }
  }

  private static void exhaustHeap() {
    long end = System.nanoTime() + FULL_NANOS;
    Object[] chain = null;
    int length = 1 << 16;
    while (length > 1 || System.nanoTime() - end < 0) {
      try {
        Object[] link = new Object[length];
        link[0] = chain;
        chain = link;
      } catch (OutOfMemoryError full) {
        length = Math.max(1, length / 16);
        end = length > 1 ? System.nanoTime() + FULL_NANOS : end;
      }
    }
  }
}
