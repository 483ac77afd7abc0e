package dev.balsa.tools.balsactl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.api.MaintenanceGrpc;
import dev.balsa.api.StatusRequest;
import dev.balsa.api.StatusResponse;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.embedded.EmbeddedMember;
import dev.balsa.programs.Eventually;
import dev.balsa.programs.FileDamage;
import dev.balsa.server.api.wire.AutopilotMethods;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code balsactl verify}, and damage in a cluster without {@code --balsa-join}. */
@Timeout(120)
class VerifyFilesTest {
  private static final String VERIFIED = "balsa_disk_verified_timestamp_seconds";

  @TempDir Path directory;

  /**
   * Starts members; the first has all keys in a table file. The values fill most of it, because its
   * dictionary is read only when it is opened.
   */
  private EmbeddedBalsa start(int members) {
    EmbeddedBalsa balsa =
        EmbeddedBalsa.builder()
            .members(members)
            .directory(directory)
            .listen()
            .flag("balsa-verify-interval", "0")
            .start();
    for (int i = 0; i < 20; i++) {
      balsa.client().kv().put("k" + i, new Random(i).ints(600).boxed().toList().toString()).await();
    }
    assertEquals(0, new Ctl(balsa.member(0).endpoint()).balsactl("", "get", "k19").exit());
    balsa.member(0).stop();
    balsa.member(0).start();
    return balsa;
  }

  @Test
  void theOnlyMemberShowsItsDamageAndKeepsRunning() throws Exception {
    try (EmbeddedBalsa balsa = start(1)) {
      Ctl ctl = new Ctl(balsa.member(0).endpoint());
      assertEquals(0, balsa.member(0).metrics().get(VERIFIED));
      assertTrue(ctl.balsactl("", "verify").out().contains(" is intact"));
      assertTrue(balsa.member(0).metrics().get(VERIFIED) > 0);

      Path table = FileDamage.largest(directory, ".sst");
      FileDamage.FLIPPED_BYTE.inflict(table);
      var output = ctl.balsactl("", "verify");
      assertEquals(1, output.exit());
      assertTrue(output.err().contains(table.getFileName().toString()), output.err());
      Eventually.until(
          "the status names the only voter",
          () -> ctl.balsactl("", "cluster", "status").out().contains("it is the only voter"));
      assertEquals(0, ctl.balsactl("", "put", "still", "writable").exit());
    }
  }

  @Test
  void aVerificationThatDoesNotEndIsGivenUpAfterTheCommandTimeout() throws IOException {
    AtomicBoolean asked = new AtomicBoolean();
    ServerServiceDefinition verification =
        ServerServiceDefinition.builder(AutopilotMethods.VERIFY.getServiceName())
            .addMethod(
                AutopilotMethods.VERIFY,
                ServerCalls.asyncUnaryCall((request, answer) -> asked.set(true)))
            .build();
    var maintenance =
        new MaintenanceGrpc.MaintenanceImplBase() {
          @Override
          public void status(StatusRequest request, StreamObserver<StatusResponse> answer) {
            answer.onNext(StatusResponse.getDefaultInstance());
            answer.onCompleted();
          }
        };
    Server server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(verification)
            .addService(maintenance)
            .build()
            .start();
    try {
      Ctl ctl = new Ctl("127.0.0.1:" + server.getPort());
      while (!asked.get() && !Thread.currentThread().isInterrupted()) { // the status may time out
        var output = ctl.balsactl("", "verify", "--command-timeout=1s");
        assertEquals(1, output.exit());
        assertTrue(output.err().contains("Failed to verify"), output.err());
      }
    } finally {
      server.shutdownNow();
    }
  }

  @Test
  @Tag("extended")
  void aPassThatFailsWithoutDamageEndsTheCommandWithItsReason() throws Exception {
    try (EmbeddedBalsa balsa = start(1)) {
      Path table = FileDamage.largest(directory, ".sst");
      Path aside = Files.move(table, directory.resolve("aside"));
      Files.createSymbolicLink(table, table);
      var output = new Ctl(balsa.member(0).endpoint()).balsactl("", "verify");
      Files.move(aside, table, StandardCopyOption.REPLACE_EXISTING);
      assertEquals(1, output.exit());
      assertTrue(output.err().contains(table.getFileName().toString()), output.err());
    }
  }

  @Test
  @Tag("extended")
  void aMemberWhoseReadMeetsDamageStopsAndNamesTheCommandThatRebuildsIt() throws Exception {
    try (EmbeddedBalsa balsa = start(3)) {
      EmbeddedMember victim = balsa.member(0);
      FileDamage.FLIPPED_BYTE.inflict(FileDamage.largest(directory.resolve(victim.name()), ".sst"));
      assertEquals(1, new Ctl(victim.endpoint()).balsactl("", "endpoint", "hashkv").exit());
      Eventually.until("the member stops", () -> !victim.isRunning());
      victim.stop();
      String message = assertThrows(UncheckedIOException.class, victim::start).getMessage();
      assertTrue(message.matches(".*its store is damaged.*balsactl member rebuild.*"), message);
      assertEquals(0, new Ctl(balsa.member(1).endpoint()).balsactl("", "put", "a", "1").exit());
    }
  }
}
