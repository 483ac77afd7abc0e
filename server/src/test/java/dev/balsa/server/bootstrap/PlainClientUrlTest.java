package dev.balsa.server.bootstrap;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.CommandLine;
import dev.balsa.server.config.ConfigException;
import dev.balsa.server.config.SecretRules;
import dev.balsa.server.member.health.HealthBoard;
import dev.balsa.server.state.command.ClusterStatusProto.ClusterStatus.Notice;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which client URLs may do without TLS, and what the status says of them. No port is opened. */
class PlainClientUrlTest {

  private static final String SECRET = "--balsa-join-secret-file=secret ";

  private final HealthBoard board = new HealthBoard();

  private static BalsaConfig config(String flags) {
    String all = "--name=m1 --advertise-client-urls=http://10.0.0.1:2379 " + flags;
    return CommandLine.parse(List.of(all.split(" +", -1)), Map.of()).config();
  }

  private List<String> notices() {
    return board.toReport(_ -> true).getNoticesList().stream().map(Notice::getText).toList();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--listen-client-urls=http://10.0.0.1:2379",
        "--listen-client-urls=HTTP://0.0.0.0:2379",
        "--listen-client-urls=http://[::]:2379",
        "--listen-client-urls=http://[fd00::1]:2379",
        "--listen-client-urls=https://10.0.0.1:2379,http://10.0.0.1:2379",
        "--listen-client-urls=http://10.0.0.1:2379 --balsa-join=10.0.0.1",
        "--listen-client-urls=http://10.0.0.1:2379 --root-password=sesame",
        "--listen-client-urls=http://10.0.0.1:2379 --cert-file=c --key-file=k --trusted-ca-file=a",
        "--listen-client-http-urls=http://10.0.0.1:2382"
      })
  void besideASecretOneThatOtherMachinesReachNeedsInsecure(String flags) {
    BalsaConfig closed = config(SECRET + flags);
    String message =
        assertThrows(ConfigException.class, () -> SecretRules.checkClients(closed)).getMessage();
    assertTrue(message.startsWith("http://") && message.contains("--balsa-insecure"), message);

    BalsaConfig open = config(SECRET + flags + " --balsa-insecure");
    SecretRules.checkClients(open);
    ExposureCheck.run(open, board, () -> true, true, false);
    String url = message.substring(0, message.indexOf(' '));
    assertTrue(notices().toString().contains(url), notices()::toString);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--listen-client-urls=https://0.0.0.0:2379,http://127.0.0.1:2379",
        "--listen-client-urls=http://localhost:2379,http://[::1]:2379",
        "--listen-client-urls=https://0.0.0.0:2379,unix:///run/balsa.sock",
        "--listen-metrics-urls=http://0.0.0.0:2381"
      })
  void loopbackSocketsAndMetricsAreTheOperatorsChoice(String flags) {
    assertDoesNotThrow(() -> SecretRules.checkClients(config(SECRET + flags)));
  }

  @Test
  void besideASecretTheStatusNamesAPlainPortOnLoopback() {
    String urls = "--listen-client-urls=https://0.0.0.0:2379,http://127.0.0.1:2379,unix://a.sock";
    ExposureCheck.run(config(SECRET + urls), board, () -> false, true, true);
    assertEquals(
        List.of(
            "member m1 is open to anyone who can reach the client port at http://127.0.0.1:2379:"
                + " use https once all clients have the join secret or certificates"),
        notices());
  }

  @Test
  void theStatusNamesNoPortThatTheMemberDoesNotOpen() {
    ExposureCheck.run(config(SECRET + "--balsa-insecure"), board, () -> false, false, false);
    assertEquals(List.of(), notices());
  }

  @Test
  void withoutASecretTheStatusFollowsAuthentication() {
    AtomicBoolean users = new AtomicBoolean(true);
    BalsaConfig config = config("--listen-client-urls=http://10.0.0.1:2379");
    ExposureCheck.run(config, board, users::get, true, true);
    assertEquals(List.of(), notices());
    users.set(false);
    assertTrue(notices().toString().contains("http://10.0.0.1:2379"), notices()::toString);
  }
}
