package dev.balsa.embedded;

import dev.balsa.client.BalsaClient;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** An application that closes its member while its heap is full, and then starts another. */
final class FullHeapCloser {

  private static final long FULL_NANOS = TimeUnit.SECONDS.toNanos(2);

  private volatile Object[] ballast;
  private volatile boolean full;

  private FullHeapCloser() {}

  /** Takes a directory for the data. */
  public static void main(String[] args) throws InterruptedException {
    EmbeddedBalsa.Builder builder = EmbeddedBalsa.builder().directory(Path.of(args[0], "data"));
    EmbeddedBalsa first = builder.start();
    BalsaClient client = first.client();
    var unused = client.kv().put("a", "1").await();
    new FullHeapCloser().closeOnAFullHeap(first);
    if (!client.isClosed() || first.member(0).isRunning()) {
      throw new AssertionError("the first member is not closed");
    }
    try (EmbeddedBalsa second = builder.start()) {
      if (second.client().kv().get("a").await().isPresent()) {
        System.out.println("the next member has the data");
      }
    }
  }

  private void closeOnAFullHeap(EmbeddedBalsa balsa) throws InterruptedException {
    Thread releaser = new Thread(this::releaseLater);
    releaser.start();
    fillHeap();
    full = true;
    try {
      balsa.close();
    } catch (OutOfMemoryError expected) {
      // The member must be closed nevertheless.
    }
    releaser.join();
  }

  private void fillHeap() {
    for (int length = 1 << 16; length > 0; ) {
      try {
        Object[] link = new Object[length];
        link[0] = ballast;
        ballast = link;
      } catch (OutOfMemoryError tooLong) {
        length /= 4;
      }
    }
  }

  private void releaseLater() {
    while (!full) {
      // Polls without allocating, because the heap is full.
      LockSupport.parkNanos(1_000_000);
    }
    // How long the heap stays full.
    LockSupport.parkNanos(FULL_NANOS);
    ballast = null;
  }
}
