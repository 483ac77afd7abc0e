package dev.balsa.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.programs.ChildJvm;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;

/** Spring's training run covers the member's classes, contacts no peer and leaves no file. */
@Tag("extended")
@Timeout(600)
public class TrainingStartTest {

  @TempDir Path directory;

  @EnableAutoConfiguration
  static class Application {
    Application(EmbeddedBalsa required, BalsaClient client) {
      client.kv().put("started", required.state().name()).await();
    }

    public static void main(String[] arguments) {
      SpringApplication.run(Application.class, arguments);
    }
  }

  @Test
  void theSettingsForProductionAreNotUsed() throws Exception {
    try (ServerSocket peer = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      train(
          "--balsa.embedded.join=127.0.0.1:" + peer.getLocalPort(),
          "--balsa.embedded.directory=data",
          "--balsa.embedded.join-secret=only-in-production",
          "--balsa.embedded.flags.balsa-backup-dir=backups",
          "--balsa.user=orders",
          "--spring.config.import=balsa:config/");
      peer.setSoTimeout(1);
      assertThrows(SocketTimeoutException.class, peer::accept);
    }
  }

  @Test
  void theSettingsMayBeMissingFromTheImage() throws Exception {
    train();
  }

  private void train(String... arguments) throws Exception {
    Path image = Files.createDirectory(directory.resolve("image"));
    Path log = directory.resolve("log");
    Process process =
        ChildJvm.quick(
                "-Xlog:class+load:file=../classes",
                "-Djava.io.tmpdir=" + image,
                "-Dspring.context.exit=onRefresh")
            .process(Application.class, (Object[]) arguments)
            .directory(image.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    try {
      assertEquals(0, process.waitFor(), Files.readString(log));
    } finally {
      process.destroyForcibly();
    }
    assertEquals(List.of(), List.of(image.toFile().list()));
    String loaded = Files.readString(directory.resolve("classes"));
    for (String name :
        List.of(
            "RocksDB", "PeerStream", "JoinSecret", "Founding", "IncomingSnapshot", "HeldLock")) {
      assertTrue(loaded.contains("." + name + " "), name);
    }
  }
}
