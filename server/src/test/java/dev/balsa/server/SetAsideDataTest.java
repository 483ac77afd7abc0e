package dev.balsa.server;

import static dev.balsa.programs.FileDamage.FLIPPED_BYTE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.programs.Eventually;
import dev.balsa.programs.Scratch;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.platform.env.SystemEnvironment;
import dev.balsa.server.platform.logging.LogTap;
import dev.balsa.server.state.command.ClusterStatusProto.ClusterStatus;
import dev.balsa.server.storage.encryption.DataEncryption;
import dev.balsa.server.storage.store.StoreDirectory;
import dev.balsa.wal.WalConfig;
import dev.balsa.wal.disk.Disk;
import dev.balsa.wal.disk.FileDisk;
import dev.balsa.wal.disk.ForwardingDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a rebuild leaves in the way. Each test does what status, log and Troubleshooting say. */
@Tag("extended")
class SetAsideDataTest extends ServerCluster {
  private final LogTap log = new LogTap("dev.balsa");

  /** Whether the disk of member a has no room. */
  private volatile BooleanSupplier full = () -> false;

  @AfterEach
  void stopRecording() {
    log.close();
  }

  @Override
  ServerPlatform platformFor(BalsaConfig config) {
    Disk disk =
        new ForwardingDisk(new FileDisk()) {
          @Override
          public long usableBytes(Path path) throws IOException {
            return config.name().equals("a") && full.getAsBoolean() ? 10 : super.usableBytes(path);
          }
        };
    DataEncryption encryption = new DataEncryption(config, disk);
    return new ServerPlatform(
        new SystemEnvironment(
            config.name(), SystemEnvironment.SYSTEM_CLOCK, encryption.disk(), Thread::new),
        new StoreDirectory(config, encryption),
        WalConfig.DEFAULT,
        Optional.empty(),
        Optional.empty(),
        true,
        Optional.empty());
  }

  private Path copy() {
    return directory.resolve("a/removed-damaged");
  }

  private String status() {
    CompletableFuture<ClusterStatus> status = new CompletableFuture<>();
    server("b").memberApi().membership().queryClusterStatus(status::complete);
    return status.join().toString();
  }

  private boolean isLogged(String words) {
    return log.lines.stream().anyMatch(line -> line.contains(words));
  }

  private void startWithData(String... more) {
    flags.addAll(List.of(more));
    startThree();
    awaitVoters("a", "b", "c");
    put("a", "value");
  }

  private void damageAndStart(String... more) throws IOException {
    kill("a");
    FLIPPED_BYTE.inflict(directory.resolve("a/member/wal/join"));
    start("a", 0, more);
  }

  private void assertHealthy() {
    awaitVoters("a", "b", "c");
    assertEquals("value", get("a"));
  }

  private void awaitNotice(String state, String remedy) {
    Eventually.until(state + " in the status", () -> status().contains(state));
    assertTrue(status().contains(remedy), status());
    assertTrue(isLogged(state) && isLogged(remedy), "in the log");
  }

  private void awaitAdvice(String state, String remedy) throws IOException {
    awaitNotice(state, remedy);
    String page = Files.readString(Path.of("docs/troubleshooting.md")).replaceAll("\\s+", " ");
    assertTrue(page.contains(state) && page.contains(remedy), "in Troubleshooting");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aMemberWithoutRoomForASnapshotSaysSoAndGoesOnWhenThereIsRoom(boolean rebuilt)
      throws Exception {
    startWithData("--snapshot-count=5", "--snapshot-catchup-entries=1");
    kill("a");
    for (int i = 0; i < 20; i++) {
      put("b", "value");
    }
    kill("b", "c"); // a new leader offers only the log after its mark
    start("b", 1);
    start("c", 2);
    if (rebuilt) {
      full = () -> Files.exists(copy());
      damageAndStart();
      awaitAdvice("has no room for a snapshot", "to another disk, or enlarge this one");
      assertTrue(status().contains(copy().toString()), status());
      awaitReason("a", copy().toString());
      Files.move(copy(), directory.resolve("elsewhere"));
    } else {
      full = () -> true;
      wipe("a");
      start("a", 0);
      awaitAdvice("has no room for a snapshot", "free space on that disk, or enlarge it");
      full = () -> false;
    }
    assertHealthy();
    Eventually.until("the alarm to end", () -> !status().contains("has no room"));
  }

  @Test
  void aForgottenForceNewClusterNeitherStopsARebuildNorActsAfterIt() throws Exception {
    startWithData();
    long formerId = cluster("a").memberId();
    damageAndStart("--force-new-cluster");
    assertHealthy();
    assertNotEquals(formerId, cluster("a").memberId());
    assertTrue(isLogged("ignoring --force-new-cluster"));
    assertFalse(isLogged("unexpected files"));

    kill("a", "b", "c");
    log.lines.clear();
    start("a", 0, "--force-new-cluster");
    awaitReason("a", "has not heard from a leader");
    assertTrue(isLogged("remove the flag"));
    kill("a");
    startThree();
    assertHealthy();
  }

  @Test
  void aForgottenInitialClusterDoesNotStopARebuild() throws Exception {
    startWithData();
    damageAndStart("--initial-cluster=a=" + peerUrl(0));
    assertHealthy();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aMemberCallsAllDataEncryptedOnlyOnceItsPlainCopyIsGone(boolean rebuiltFirst)
      throws Exception {
    startWithData();
    String key =
        "--balsa-encryption-key-file="
            + Files.writeString(directory.resolve("key"), "ab".repeat(32));
    if (rebuiltFirst) {
      damageAndStart();
      assertHealthy();
      kill("a");
      start("a", 0, key);
    } else {
      kill("a");
      Files.writeString(directory.resolve("a/member/damaged"), "its store is damaged");
      start("a", 0, key);
    }
    assertHealthy();
    awaitNotice("is not encrypted with its current key", "once the cluster is healthy");
    assertTrue(status().contains(copy().toString()), status());
    assertFalse(isLogged("all data is encrypted"));

    Scratch.delete(copy());
    Eventually.until("the confirmation", () -> isLogged("all data is encrypted"));
    Eventually.until("the notice to end", () -> !status().contains("is not encrypted"));
  }
}
