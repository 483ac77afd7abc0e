package dev.balsa.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.balsa.api.ElectionGrpc;
import dev.balsa.api.KVGrpc;
import dev.balsa.api.LeaderRequest;
import dev.balsa.api.PutRequest;
import dev.balsa.client.Reply;
import dev.balsa.programs.ChildJvm;
import dev.balsa.programs.Eventually;
import dev.balsa.programs.Ports;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import java.io.File;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Embedded members take the memory that they say. */
@Timeout(300)
class MemoryBudgetTest {
  private static final long MIB = 1 << 20;

  /** Test libraries and optional dependencies. The JVM keeps an index of each jar on the heap. */
  private static final Pattern NOT_IN_APPLICATIONS =
      Pattern.compile(
          "/(io/(etcd|vertx|netty|projectreactor|reactivex)|grpc-netty|net/jqwik"
              + "|org/(junit|bouncycastle)|software/amazon)/");

  @Test
  void membersThatStartTogetherDivideOneBudget() {
    try (EmbeddedBalsa balsa =
        EmbeddedBalsa.builder()
            .members(2)
            .flag("balsa-memory-budget-bytes", String.valueOf(120 * MIB))
            .start()) {
      for (EmbeddedMember member : balsa.members()) {
        assertEquals(60 * MIB, bytes(member, "budget"));
        assertEquals(30 * MIB, bytes(member, "budget", "share"));
      }
    }
  }

  @Test
  void writesOfTheApplicationBeyondTheAccountSucceedAndLeaveItEmpty() {
    try (EmbeddedBalsa balsa =
        EmbeddedBalsa.builder()
            .flag("balsa-memory-budget-bytes", String.valueOf(32 * MIB))
            .flag("balsa-heap-share-bytes", String.valueOf(MIB))
            .start()) {
      String value = "v".repeat(500_000);
      Stream.generate(() -> balsa.client().kv().put("a", value))
          .limit(30)
          .toList()
          .forEach(Reply::await);
      assertEquals(30, balsa.client().kv().get("a").await().orElseThrow().version());
      Eventually.value(
          "an empty account",
          () -> bytes(balsa.members().get(0), "used", "work"),
          seen -> seen == 0);
    }
  }

  @Test
  void aRequestAboveTheSizeLimitGetsThatErrorAlsoWhileAnotherCallIsOpen() {
    try (EmbeddedBalsa balsa =
        EmbeddedBalsa.builder()
            .flag("balsa-memory-budget-bytes", String.valueOf(32 * MIB))
            .flag("balsa-heap-share-bytes", String.valueOf(MIB))
            .start()) {
      ManagedChannel channel = balsa.member(0).channelBuilder().build();
      try {
        var open = channel.newCall(ElectionGrpc.getObserveMethod(), CallOptions.DEFAULT);
        open.start(new ClientCall.Listener<>() {}, new Metadata());
        open.sendMessage(LeaderRequest.newBuilder().setName(ByteString.copyFromUtf8("e")).build());
        open.halfClose();
        Eventually.value(
            "the call is counted", () -> bytes(balsa.member(0), "used", "work"), seen -> seen != 0);
        var kv = KVGrpc.newBlockingStub(channel);
        PutRequest huge = putOf(8 << 20);
        String error = assertThrows(StatusRuntimeException.class, () -> kv.put(huge)).getMessage();
        assertTrue(error.contains("larger than max"), error);
      } finally {
        channel.shutdownNow();
      }
    }
  }

  @Test
  void aFollowerThatLagsByMoreThanTheLogsPartOfTheBudgetNeedsNoSnapshot() {
    try (EmbeddedBalsa balsa =
        EmbeddedBalsa.builder()
            .members(3)
            .breakable()
            .flag("balsa-memory-budget-bytes", String.valueOf(150 * MIB))
            .flag("election-timeout", "10000")
            .flag("heartbeat-interval", "5") // the leader decides every few ticks what to keep
            .flag("max-wals", "100")
            .start()) {
      EmbeddedMember leader = Eventually.present("a leader", balsa::leader);
      EmbeddedMember follower =
          balsa.members().stream().filter(member -> !member.isLeader()).findAny().orElseThrow();
      ManagedChannel channel = leader.channelBuilder().build();
      try {
        var kv = KVGrpc.newBlockingStub(channel);
        long revision = kv.put(putOf(1)).getHeader().getRevision();
        awaitRevision(follower, revision);
        balsa.faults().pause(follower);
        // 8 MiB are sent ahead, and the leader has as much in memory.
        for (int i = 0; i < 70; i++) {
          revision = kv.put(putOf(256 << 10)).getHeader().getRevision();
        }
        balsa.faults().resume(follower);
        awaitRevision(follower, revision);
        assertEquals(71, follower.metrics().get("etcd_mvcc_put_total"), "puts from the log");
      } finally {
        channel.shutdownNow();
      }
    }
  }

  private static void awaitRevision(EmbeddedMember member, long revision) {
    Eventually.value(
        "the member catches up",
        () -> member.metrics().get("etcd_debugging_mvcc_current_revision"),
        seen -> seen >= revision);
  }

  private static PutRequest putOf(int valueBytes) {
    return PutRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8("a"))
        .setValue(ByteString.copyFrom(new byte[valueBytes]))
        .build();
  }

  @Test
  @Tag("extended")
  void aSteadyMemberOfAClusterLeavesItsHostAllBut22Mebibytes(@TempDir Path directory)
      throws Exception {
    List<Integer> ports = Arrays.stream(Ports.free(3)).boxed().toList();
    String join = ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
    Process host =
        ChildJvm.quick("-Xmx256m", "-XX:+UseSerialGC", "-XX:MarkSweepDeadRatio=0", "-XX:-UseTLAB")
            .classPath(System.getProperty("host.class.path", classPathOfApplication()))
            .process(SteadyHost.class, directory.resolve("host"), join, ports.get(0))
            .redirectError(directory.resolve("log").toFile())
            .start();
    var others =
        ports.stream()
            .skip(1)
            .map(
                port ->
                    EmbeddedBalsa.builder()
                        .directory(directory.resolve("m" + port))
                        .join(join)
                        .port(port)
                        .clientPort(Ports.free())
                        .startAsync())
            .toList();
    try {
      String line = host.inputReader(StandardCharsets.UTF_8).readLine();
      assertNotNull(line, Files.readString(directory.resolve("log")));
      System.out.println("live heap: " + line);
      assertTrue(Long.parseLong(line) <= 22 * MIB, line);
    } finally {
      others.forEach(EmbeddedBalsa::close);
      host.destroyForcibly().waitFor();
    }
  }

  private static String classPathOfApplication() {
    return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
        .filter(each -> !NOT_IN_APPLICATIONS.matcher(each.replace(File.separatorChar, '/')).find())
        .collect(Collectors.joining(File.pathSeparator));
  }

  private static long bytes(EmbeddedMember member, String... labels) {
    return (long)
        member.monitor().metrics().stream()
            .filter(family -> family.name().equals("balsa_memory_bytes"))
            .flatMap(family -> family.samples().stream())
            .filter(sample -> sample.labels().values().containsAll(List.of(labels)))
            .mapToDouble(MetricFamily.MetricSample::value)
            .sum();
  }
}
