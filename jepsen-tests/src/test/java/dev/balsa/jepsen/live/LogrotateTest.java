package dev.balsa.jepsen.live;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.programs.Eventually;
import dev.balsa.programs.Needs;
import dev.balsa.programs.Program;
import dev.balsa.programs.ServerProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The log and the audit log of a server process continue after the real logrotate has run. */
@Tag("extended")
@Timeout(180)
class LogrotateTest {

  private static final Path SERVER = Path.of("../server/bin/balsa").toAbsolutePath().normalize();

  @TempDir private Path directory;

  @ParameterizedTest
  @ValueSource(strings = {"create", "nocreate\ndelaycompress"})
  @Needs(Program.LOGROTATE)
  void laterLinesAreInTheNewFilesAndAHangUpStopsNothing(String options) throws Exception {
    Path audit = directory.resolve("audit.log");
    Path log = directory.resolve("server.log");
    try (ServerProcess server =
        new ServerProcess(
            launcherThatReceivesHangUps(),
            directory.resolve("data"),
            "--balsa-audit-log=" + audit,
            "--balsa-audit-strict",
            "--log-outputs=stderr," + log)) {
      server.start();
      try (BalsaClient client = BalsaClient.connect("127.0.0.1:" + server.clientPort())) {
        var unused = client.kv().put("before", "1").await();
        rotate(options, server.pid());
        for (int i = 0; i < 15; i++) {
          unused = client.kv().put("after", "1").await();
        }
      }
      Eventually.contains(
          "SIGHUP",
          () -> {
            assertTrue(server.isAlive(), server::log);
            return Files.exists(log) ? Files.readString(log) : "";
          });
      server.terminate();
    }
    assertEquals(15, Files.readAllLines(audit).stream().filter(l -> l.contains("after")).count());
    assertTrue(Files.readString(log).contains("closed the server"));
  }

  @Test
  void theServerSaysWhyItCannotWriteTheAuditLogAndWhenItCanAgain() throws Exception {
    Path logs = Files.createDirectory(directory.resolve("logs"));
    Path audit = logs.resolve("audit.log");
    try (ServerProcess server =
        new ServerProcess(
            SERVER,
            directory.resolve("data"),
            "--balsa-audit-log=" + audit,
            "--balsa-audit-strict")) {
      server.start();
      Files.move(logs, directory.resolve("moved"));
      try (BalsaClient client = BalsaClient.connect("127.0.0.1:" + server.clientPort())) {
        var unused = client.kv().put("key", "1").await();
      }
      assertTrue(server.awaitSaid(audit + ": no such file or directory", 20), server::log);
      Files.createDirectory(logs);
      assertTrue(server.awaitSaid("the audit log is written again", 20), server::log);
      assertTrue(Files.readString(audit).contains("\"key\":\"key\""));
    }
  }

  /** Under nohup, the server would inherit an ignored SIGHUP, and the JVM would leave it so. */
  private Path launcherThatReceivesHangUps() throws IOException {
    Path launcher =
        Files.writeString(
            directory.resolve("balsa"),
            "#!/bin/sh\nexec env --default-signal=HUP '" + SERVER + "' \"$@\"\n");
    return Files.setPosixFilePermissions(launcher, PosixFilePermissions.fromString("rwx------"));
  }

  private void rotate(String options, long pid) throws IOException, InterruptedException {
    Path config =
        Files.writeString(
            directory.resolve("logrotate.conf"),
            """
            %s/*.log {
            rotate 3
            compress
            %s
            sharedscripts
            postrotate
            kill -HUP %d
            endscript
            }
            """
                .formatted(directory, options, pid));
    Process rotation =
        new ProcessBuilder(
                Program.LOGROTATE.path().toString(),
                "--force",
                "--state=" + directory.resolve("state"),
                config.toString())
            .redirectErrorStream(true)
            .start();
    String said = new String(rotation.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, rotation.waitFor(), said);
  }
}
