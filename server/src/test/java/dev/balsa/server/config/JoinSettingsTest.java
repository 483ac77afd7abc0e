package dev.balsa.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.server.cluster.join.JoinConfig;
import dev.balsa.server.cluster.join.JoinSecret;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class JoinSettingsTest {

  private static BalsaConfig parse(String... flags) {
    return CommandLine.parse(List.of(flags), Map.of()).config();
  }

  private static void assertRefused(String expected, String... flags) {
    String message = assertThrows(ConfigException.class, () -> parse(flags)).getMessage();
    assertTrue(message.contains(expected), message);
  }

  @Test
  void addressesAreAcceptedAsPeopleTypeThem() {
    BalsaConfig config =
        parse(
            "--balsa-join=a_1.internal, 10.0.0.1:7,http://b:8/,fd00::1,[fd00::2]:9,a_1.internal,",
            "--listen-peer-urls=http://0.0.0.0:2390");
    assertEquals(
        "[a_1.internal:2390, 10.0.0.1:7, b:8, [fd00::1]:2390, [fd00::2]:9]",
        JoinSettings.addresses(config).toString());
  }

  @Test
  void aRepeatedListDrawsAWarningThatNamesWhatIsIgnored() {
    for (String flag : List.of("--balsa-join", "--listen-peer-urls", "--cors")) {
      List<String> args = List.of(flag + "=http://127.0.0.1:7", flag + "=http://127.0.0.1:8");
      String warnings = CommandLine.parse(args, Map.of()).warnings().toString();
      assertTrue(warnings.contains("ignoring " + args.get(0) + ": the flag is repeated"), warnings);
    }
  }

  @Test
  void contradictionsNameTheirCause() {
    assertRefused("\"a=http://a:2380\" is not an address", "--balsa-join=a=http://a:2380");
    assertRefused("\"a:99999\" is not an address", "--balsa-join=a:99999");
    assertRefused("at least one address", "--balsa-join=,");
    assertRefused("--balsa-observer contradicts", "--balsa-join=a", "--balsa-observer");
    assertRefused("has no TLS", "--balsa-join=https://a");
    assertRefused("remove --discovery-srv", "--balsa-join=a", "--discovery-srv=b");
    assertRefused("at least the election timeout", "--balsa-join=a", "--balsa-voter-timeout=0s");
  }

  @Test
  void theDefaultVoterTimeoutGrowsWithALongerElectionTimeout() {
    BalsaConfig slow = parse("--balsa-join=a", "--election-timeout=40000");
    assertEquals(
        Duration.ofSeconds(40).toNanos(), JoinConfig.of(slow, JoinSecret.NONE).forgetNanos());
    BalsaConfig usual = parse("--balsa-join=a");
    assertEquals(
        Duration.ofSeconds(30).toNanos(), JoinConfig.of(usual, JoinSecret.NONE).forgetNanos());
  }

  @Test
  void certificatesAloneTurnOnTlsWithoutAWarning() {
    BalsaConfig config =
        parse("--balsa-join=a", "--peer-cert-file=a", "--peer-key-file=b", "--auto-tls");
    assertTrue(JoinSettings.usesTls(config));
    assertEquals(List.of(), config.notices());
  }
}
