package dev.balsa.jepsen.live.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;

/**
 * Simulates other programs that use the same disk and sync continuously, which delays every sync of
 * the members. It starts on creation and runs until {@link #end}.
 */
public final class BusyDisk {
  private static final int WRITERS = 3;
  private static final int CHUNK_BYTES = 8 << 20;
  private static final int MAX_FILE_BYTES = 64 << 20;

  private final List<Thread> writers = new ArrayList<>();
  private volatile boolean ended;

  /** Starts writing to temporary files in a directory. */
  public BusyDisk(Path directory) {
    for (int i = 0; i < WRITERS; i++) {
      Path file = directory.resolve("busy-" + i);
      Thread writer = new Thread(() -> write(file), "busy-disk");
      writer.setDaemon(true);
      writers.add(writer);
      writer.start();
    }
  }

  private void write(Path file) {
    ByteBuffer chunk = ByteBuffer.allocateDirect(CHUNK_BYTES);
    try (FileChannel channel =
        FileChannel.open(
            file,
            StandardOpenOption.CREATE,
            StandardOpenOption.WRITE,
            StandardOpenOption.DELETE_ON_CLOSE)) {
      for (long at = 0; !ended; at = (at + CHUNK_BYTES) % MAX_FILE_BYTES) {
        chunk.clear();
        channel.write(chunk, at);
        channel.force(true);
      }
      Files.deleteIfExists(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Stops writing; returns when all writers have ended. */
  public void end() throws InterruptedException {
    ended = true;
    for (Thread writer : writers) {
      writer.join();
    }
  }
}
