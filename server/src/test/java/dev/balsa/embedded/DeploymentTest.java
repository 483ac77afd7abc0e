package dev.balsa.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.Put;
import dev.balsa.programs.ChildJvm;
import dev.balsa.programs.Eventually;
import dev.balsa.programs.Ports;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Instances whose storage ends with them, and instances that are alone. */
@Timeout(180)
class DeploymentTest {

  private final int[] ports = Ports.free(3);
  private final List<EmbeddedBalsa> instances = new ArrayList<>();

  @TempDir Path directory;

  @AfterEach
  void closeAll() {
    instances.parallelStream().forEach(EmbeddedBalsa::close);
  }

  private EmbeddedBalsa.Builder instance(int index) {
    return EmbeddedBalsa.builder()
        .join(Arrays.stream(ports).mapToObj(port -> "127.0.0.1:" + port).toArray(String[]::new))
        .port(ports[index])
        .clientPort(Ports.free())
        .log(new Said());
  }

  private EmbeddedBalsa startIn(String name, int index) {
    instances.add(instance(index).temporaryDirectory(directory.resolve(name)).startAsync());
    return instances.get(instances.size() - 1);
  }

  @Test
  @Tag("extended")
  void instancesWithTemporaryDirectoriesScaleFromThreeToOneAndBack() {
    List<EmbeddedBalsa> first = List.of(startIn("a", 0), startIn("b", 1), startIn("c", 2));
    first.forEach(each -> each.ready().join());
    first.get(0).client().kv().put(Put.of("a", "1").idempotent()).await();
    first.get(1).close();
    first.get(2).close();
    // One has a new directory, the other finds its old one, as after a restart of its container.
    for (EmbeddedBalsa next : List.of(startIn("d", 1), startIn("c", 2))) {
      assertEquals(
          "1", next.ready().join().client().kv().get("a").await().orElseThrow().valueText());
    }
    Eventually.equal(3, () -> first.get(0).client().cluster().members().await().size());
  }

  @Test
  @Tag("extended")
  void aSlowStartInTheBackgroundAdvisesNeitherALossOfDataNorTheBackground() {
    instances.add(
        instance(0).directory(directory).startTimeout(Duration.ofMillis(100)).startAsync());
    String message =
        assertThrows(RuntimeException.class, instances.get(0).ready().toCompletableFuture()::join)
            .getMessage();
    assertTrue(message.contains("start in parallel"), message);
    assertFalse(message.contains("loses the data") || message.contains("async"), message);
  }

  @Test
  @Tag("extended")
  void anInstanceThatWaitsAloneNamesARemedyThatWorks() {
    EmbeddedBalsa.Builder alone = instance(0).directory(directory);
    String message =
        assertThrows(UncheckedIOException.class, alone.startTimeout(Duration.ofMillis(100))::start)
            .getMessage();
    for (String remedy :
        List.of("join(\"127.0.0.1\").voters(1)", "temporaryDirectory()", "start in parallel")) {
      assertTrue(message.contains(remedy), message);
    }
    assertFalse(message.contains("Spring"), message);
    instances.add(alone.startTimeout(Duration.ofMinutes(1)).join("127.0.0.1").voters(1).start());
    assertEquals(2, instances.get(0).client().kv().put("a", "1").await().revision());
  }

  @Test
  void aDirectoryIsEitherLastingOrTemporary() {
    EmbeddedBalsa.Builder both = instance(0).directory(directory).temporaryDirectory(directory);
    String message = assertThrows(IllegalArgumentException.class, both::start).getMessage();
    assertTrue(message.contains("either directory() or temporaryDirectory()"), message);
  }

  @Test
  void aMemberThatJoinsIsRefusedWithoutAChoiceOfStorage() {
    for (Executable start :
        List.<Executable>of(
            () -> instances.add(instance(0).startAsync()),
            () -> instances.add(instance(1).flag("data-dir", "").startAsync()),
            () -> instances.add(instance(2).flag("balsa-ephemeral", "true").startAsync()),
            () ->
                instances.add(
                    EmbeddedBalsa.builder()
                        .flag("BALSA_JOIN", "127.0.0.1:" + ports[0])
                        .voters(1)
                        .start()))) {
      String message = assertThrows(IllegalArgumentException.class, start).getMessage();
      assertTrue(message.contains("directory(path) for lasting storage"), message);
      assertTrue(message.contains("temporaryDirectory(path) for temporary storage"), message);
    }
  }

  @Test
  void storageThatEndsWithItsContainerIsRecognized() {
    List<String> mounts =
        List.of(
            "1 0 0:1 / / rw - overlay overlay rw",
            "2 1 8:1 /var/lib/kubelet/pods/7/volumes/kubernetes.io~empty-dir/data /data rw - ext4 /dev/sda1 rw",
            "3 2 8:16 / /data/my\\040volume rw - ext4 /dev/sdb rw");
    assertEquals(
        Optional.of("an emptyDir volume"), VolumeCheck.temporaryKind(Path.of("/data"), mounts));
    assertTrue(
        VolumeCheck.temporaryKind(Path.of("/database"), mounts)
            .orElseThrow()
            .contains("container"));
    assertEquals(Optional.empty(), VolumeCheck.temporaryKind(Path.of("/data/my volume/a"), mounts));
    assertEquals(Optional.empty(), VolumeCheck.temporaryKind(Path.of("/data"), List.of()));
  }

  @Test
  @Tag("extended")
  void theFilesOfAKilledInstanceAreDeletedByTheNextOneAndNoOthers() throws Exception {
    Path foreign = Files.createDirectory(directory.resolve("balsa-embedded-notes"));
    Process application =
        ChildJvm.quick("-Djava.io.tmpdir=" + directory)
            .process(Killed.class, ports[0])
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    try (BufferedReader output = application.inputReader()) {
      assertEquals("started", output.readLine());
      List<Path> inUse = files();
      assertEquals(2, inUse.size(), inUse::toString);
      ScratchDirectory.create(directory).close();
      assertEquals(inUse, files());
    } finally {
      assertFalse(application.destroyForcibly().onExit().join().isAlive());
    }
    ScratchDirectory.create(directory).close();
    assertEquals(List.of(foreign), files());
  }

  private List<Path> files() throws IOException {
    try (Stream<Path> all = Files.list(directory)) {
      return all.sorted().toList();
    }
  }

  /**
   * An application with a member that keeps its generated keys in temporary files, and runs until
   * it is killed.
   */
  static final class Killed {
    public static void main(String[] args) throws IOException {
      EmbeddedBalsa.builder()
          .listen(Integer.parseInt(args[0]))
          .flag("auto-tls", "true")
          .log(new Said())
          .start();
      System.out.println("started");
      System.in.readAllBytes();
    }
  }
}
