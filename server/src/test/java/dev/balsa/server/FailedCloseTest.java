package dev.balsa.server;

import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.programs.Ports;
import dev.balsa.raft.node.Agent;
import dev.balsa.raft.node.AgentHandle;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.platform.env.Environment;
import dev.balsa.server.platform.env.StandIn;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A server frees its ports, files and threads, whichever step of its start or its stop throws. */
@Timeout(120)
class FailedCloseTest {

  private final OutOfMemoryError full = new OutOfMemoryError("thrown by this test");
  private final Set<Agent> running = ConcurrentHashMap.newKeySet();
  private BalsaConfig config;

  @BeforeEach
  void describeAnEncryptedServerWithTlsAndBackups(@TempDir Path directory) throws IOException {
    Path key = Files.writeString(directory.resolve("key"), "A".repeat(42) + "E=\n");
    Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-------"));
    int[] ports = Ports.free(2);
    config =
        SingleServer.parse(
            directory.resolve("data"),
            "--listen-client-urls=https://127.0.0.1:" + ports[0],
            "--advertise-client-urls=https://127.0.0.1:" + ports[0],
            "--auto-tls",
            "--listen-metrics-urls=" + Ports.url(ports[1]),
            "--balsa-encryption-key-file=" + key,
            "--balsa-backup-unencrypted",
            "--balsa-backup-dir=" + directory.resolve("backups"));
  }

  private BalsaServer start(Interference interference) throws IOException {
    ServerPlatform platform = ServerPlatform.ofTheMachine(config);
    Environment machine = platform.environment();
    return BalsaServer.start(
        config,
        platform.withEnvironment(
            StandIn.of(
                Environment.class,
                machine,
                (method, arguments) -> interference.answer(machine, method, arguments))));
  }

  @Test
  void everythingClosesAlthoughEveryAgentThrowsWhenItIsClosed() throws IOException {
    BalsaServer server =
        start(
            (machine, method, arguments) ->
                method.equals("start") ? failingToClose(machine, (Agent) arguments[0]) : null);
    assertSame(full, assertThrows(OutOfMemoryError.class, server::close));
    assertTrue(running.isEmpty(), () -> running.stream().map(Agent::name).toList().toString());
    BalsaServer.start(config).close();
  }

  private AgentHandle failingToClose(Environment machine, Agent agent) {
    AgentHandle handle = machine.start(agent);
    running.add(agent);
    return StandIn.of(
        AgentHandle.class,
        handle,
        (method, arguments) -> {
          if (method.equals("close")) {
            handle.close();
            running.remove(agent);
            throw full;
          }
          return null;
        });
  }

  /** The steps follow the opening of the log: loading the state, building the node, starting it. */
  @ParameterizedTest
  @ValueSource(strings = {"tokens", "election", "balsa-member"})
  void anErrorAfterTheLogWasOpenedReleasesIt(String step) throws IOException {
    Interference failing =
        (machine, method, arguments) -> {
          Object first = arguments == null ? null : arguments[0];
          if (step.equals(first instanceof Agent agent ? agent.name() : first)) {
            throw full;
          }
          return null;
        };
    assertSame(full, assertThrows(OutOfMemoryError.class, () -> start(failing)));
    BalsaServer.start(config).close();
  }

  /** Answers a call in place of the machine, or returns null to pass it on. */
  private interface Interference {
    Object answer(Environment machine, String method, Object[] arguments);
  }
}
