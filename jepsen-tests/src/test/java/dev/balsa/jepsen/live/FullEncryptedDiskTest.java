package dev.balsa.jepsen.live;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.jepsen.history.ApiRequestConverter;
import dev.balsa.jepsen.history.Request;
import dev.balsa.jepsen.live.client.LiveConnections;
import dev.balsa.jepsen.live.cluster.LoopDisk;
import dev.balsa.programs.ServerProcess;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * No block of a disk, whether in use or not, contains what clients stored in an encrypted member,
 * although the disk became full while they wrote. Without encryption the same search finds it.
 */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@EnabledOnOs(value = OS.LINUX, disabledReason = "mounts file systems")
class FullEncryptedDiskTest {

  private static final Path PROGRAM =
      Path.of(System.getProperty("live.server", "../server/bin/balsa"));
  private static final String MARK = "mArKeD";
  private static final int TIMEOUT_SECONDS = 120;
  private static final int PART_BYTES = 1 << 20;

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("extended")
  void aFullDiskExposesClientDataOnlyWithoutEncryption(boolean encrypted, @TempDir Path scratch)
      throws IOException, InterruptedException {
    String obstacle = LoopDisk.obstacle(scratch);
    assumeTrue(obstacle == null, obstacle);
    Path program = PROGRAM.toAbsolutePath().normalize();
    Path key = Files.writeString(scratch.resolve("key"), "ab".repeat(32));
    String[] flags =
        encrypted ? new String[] {"--balsa-encryption-key-file=" + key} : new String[0];
    Path mounted = scratch.resolve("disk");
    try (LoopDisk disk = LoopDisk.under(mounted);
        ServerProcess server = new ServerProcess(program, mounted.resolve("data"), flags)) {
      server.start();
      change(server);
      disk.fill();
      putUntilItStops(server);
      disk.repair(); // writes what the kernel still has in memory
      assertEquals(!encrypted, isMarkIn(scratch.resolve("disk.img")));
      disk.makeRoom();
      server.start();
      change(server);
      server.terminate();
      disk.repair();
      assertEquals(!encrypted, isMarkIn(scratch.resolve("disk.img")));
    }
  }

  private static String address(ServerProcess server) {
    return "127.0.0.1:" + server.clientPort();
  }

  private static void change(ServerProcess server) {
    try (BalsaClient client = BalsaClient.builder().endpoints(address(server)).build()) {
      long revision = client.kv().put(MARK, MARK).await().header().revision();
      client.auth().addUser(MARK + revision, MARK).await();
      client.auth().addRole(MARK + revision).await();
      client.kv().compact(revision, true).await();
    }
  }

  private static void putUntilItStops(ServerProcess server)
      throws IOException, InterruptedException {
    try (LiveConnections clients = new LiveConnections(List.of(address(server)))) {
      while (server.isAlive()) {
        Request put = Request.Put.of(MARK, MARK.repeat(50_000));
        var unused =
            ApiRequestConverter.send(
                clients.channel(0), put, TimeUnit.SECONDS.toMillis(TIMEOUT_SECONDS));
      }
    } catch (StatusRuntimeException stopped) {
      // what the disk has no space for is not acknowledged
    }
    assertTrue(server.awaitExit(TIMEOUT_SECONDS), server::log);
    assertTrue(server.log().contains("No space left on device"), server::log);
  }

  private static boolean isMarkIn(Path image) throws IOException {
    try (InputStream in = Files.newInputStream(image)) {
      String end = "";
      byte[] part = in.readNBytes(PART_BYTES);
      while (part.length > 0) {
        String text = end + new String(part, StandardCharsets.ISO_8859_1);
        if (text.contains(MARK)) {
          return true;
        }
        end = text.substring(text.length() - MARK.length());
        part = in.readNBytes(PART_BYTES);
      }
      return false;
    }
  }
}
