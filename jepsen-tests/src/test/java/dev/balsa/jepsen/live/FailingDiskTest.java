package dev.balsa.jepsen.live;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.balsa.jepsen.history.ApiRequestConverter;
import dev.balsa.jepsen.history.RecordedReply;
import dev.balsa.jepsen.history.Request;
import dev.balsa.jepsen.live.client.LiveConnections;
import dev.balsa.jepsen.live.cluster.LoopDisk;
import dev.balsa.programs.ServerProcess;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * A real disk under a real process becomes read-only or full while clients write. The member stops
 * with an error message, and no acknowledged write is missing afterwards.
 */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@EnabledOnOs(value = OS.LINUX, disabledReason = "mounts file systems")
class FailingDiskTest {

  private static final Path PROGRAM =
      Path.of(System.getProperty("live.server", "../server/bin/balsa"));

  private static final String STOPS = "fatal error; stopping member (acknowledged writes are safe)";
  private static final int TIMEOUT_SECONDS = 120;
  private static final int BEFORE = 10;
  private static final String VALUE = "\0".repeat(512 << 10);

  /** The disk faults, and how to repair them. */
  private enum Trouble {
    READ_ONLY("Read-only file system", "Input/output error") {
      @Override
      void begin(LoopDisk disk) throws IOException {
        disk.fail();
      }

      @Override
      void end(LoopDisk disk) throws IOException {
        disk.repair();
      }
    },
    FULL("No space left on device", "No space left on device") {
      @Override
      void begin(LoopDisk disk) throws IOException {
        disk.fill();
      }

      @Override
      void end(LoopDisk disk) throws IOException {
        disk.makeRoom();
      }
    };

    private final String words;

    /** The kernel's error for a sync in progress. */
    private final String wordsWhileSyncing;

    Trouble(String words, String wordsWhileSyncing) {
      this.words = words;
      this.wordsWhileSyncing = wordsWhileSyncing;
    }

    boolean isReportedIn(String line) {
      return line.contains(words) || line.contains(wordsWhileSyncing);
    }

    abstract void begin(LoopDisk disk) throws IOException;

    abstract void end(LoopDisk disk) throws IOException;
  }

  /** The keys from 0 to this one, exclusive, were acknowledged. */
  private int acknowledged;

  @Test
  @Tag("extended")
  void aReadOnlyOrFullDiskStopsItsMemberWithoutLosingAcknowledgedWrites(@TempDir Path scratch)
      throws IOException, InterruptedException {
    Path program = PROGRAM.toAbsolutePath().normalize();
    assertTrue(Files.isExecutable(program), program + " is not there");
    String obstacle = LoopDisk.obstacle(scratch);
    assumeTrue(obstacle == null, obstacle);
    Path mounted = scratch.resolve("disk");
    try (LoopDisk disk = LoopDisk.under(mounted);
        ServerProcess server = new ServerProcess(program, mounted.resolve("data"))) {
      server.start();
      for (Trouble trouble : Trouble.values()) {
        runInto(trouble, disk, server);
        trouble.end(disk);
        server.start();
        assertNothingIsMissing(server);
      }
      server.terminate();
    }
  }

  private void runInto(Trouble trouble, LoopDisk disk, ServerProcess server)
      throws IOException, InterruptedException {
    try (LiveConnections clients = connect(server)) {
      ManagedChannel channel = clients.channel(0);
      for (int i = 0; i < BEFORE; i++) {
        put(channel);
      }
      trouble.begin(disk);
      while (server.isAlive()) {
        put(channel);
      }
    } catch (StatusRuntimeException stopped) {
      // the member has answered with an error or ended: this put may or may not exist
    }
    assertTrue(server.awaitExit(TIMEOUT_SECONDS), server::log);
    assertEquals(1, server.exitCode(), server::log);
    List<String> lines = server.log().lines().filter(line -> line.contains(STOPS)).toList();
    assertEquals(1, lines.size(), server::log);
    assertTrue(trouble.isReportedIn(lines.get(0)), lines.get(0));
    assertTrue(server.log().lines().allMatch(line -> line.startsWith("{")), server::log);
  }

  private static LiveConnections connect(ServerProcess server) {
    return new LiveConnections(List.of("127.0.0.1:" + server.clientPort()));
  }

  private static RecordedReply send(ManagedChannel channel, Request request) {
    return ApiRequestConverter.send(channel, request, TimeUnit.SECONDS.toMillis(TIMEOUT_SECONDS));
  }

  private void put(ManagedChannel channel) {
    send(channel, Request.Put.of("key " + acknowledged, VALUE));
    acknowledged++;
  }

  private void assertNothingIsMissing(ServerProcess server) {
    try (LiveConnections clients = connect(server)) {
      for (int i = 0; i < acknowledged; i++) {
        var found =
            (RecordedReply.Range) send(clients.channel(0), Request.Range.of("key " + i, ""));
        assertEquals(VALUE, found.kvs().get(0).value(), "key " + i);
      }
    }
  }
}
