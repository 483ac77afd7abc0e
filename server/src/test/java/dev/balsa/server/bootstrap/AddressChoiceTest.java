package dev.balsa.server.bootstrap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.server.cluster.join.RestartRequiredException;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.CommandLine;
import dev.balsa.server.config.DerivedSettings;
import dev.balsa.server.member.health.HealthBoard;
import dev.balsa.server.platform.errors.StartException;
import dev.balsa.server.platform.logging.LogTap;
import dev.balsa.server.platform.tls.TestAuthority;
import dev.balsa.server.platform.tls.TlsConfig.KeyFiles;
import io.grpc.netty.shaded.io.netty.util.NetUtil;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which address a member takes, on a machine that exists only as tables. */
class AddressChoiceTest {

  private static final String JOIN = "--balsa-join=store.test";

  @TempDir Path directory;

  private final HostTables machine = new HostTables();

  /** It has Docker's bridge and the address 10.0.0.1, and no name resolves. */
  private static final class HostTables implements HostNetwork {
    final List<InterfaceAddress> interfaces =
        new ArrayList<>(
            List.of(
                new InterfaceAddress("docker0", ip("172.17.0.1"), false),
                new InterfaceAddress("eth0", ip("10.0.0.1"), false)));
    final Map<String, List<InetAddress>> names = new TreeMap<>();
    String hostName = "node1";

    void name(String name, String... addresses) {
      names.put(name, Arrays.stream(addresses).map(AddressChoiceTest::ip).toList());
    }

    void addDefaultRoute() {
      interfaces.add(new InterfaceAddress("eth1", ip("192.168.0.1"), true));
    }

    @Override
    public List<InterfaceAddress> addresses() {
      return interfaces;
    }

    @Override
    public boolean isLocal(InetAddress address) {
      return address.isLoopbackAddress()
          || interfaces.stream().anyMatch(each -> each.address().equals(address));
    }

    @Override
    public boolean isFree(InetSocketAddress address) {
      return true;
    }

    @Override
    public Optional<InetAddress> sourceFor(InetSocketAddress remote) {
      return interfaces.stream()
          .filter(
              each ->
                  each.hasDefaultRoute()
                      || each.address().getAddress()[0] == remote.getAddress().getAddress()[0])
          .map(InterfaceAddress::address)
          .findFirst();
    }

    @Override
    public List<InetAddress> resolve(String host) {
      return ip(host) == null ? names.getOrDefault(host, List.of()) : List.of(ip(host));
    }

    @Override
    public List<String> reverseLookup(InetAddress address) {
      return List.of();
    }

    @Override
    public Optional<String> hostName() {
      return Optional.of(hostName);
    }
  }

  private static InetAddress ip(String text) {
    return NetUtil.createInetAddressFromIpAddressString(text);
  }

  private BalsaConfig given(String... flags) {
    List<String> all = new ArrayList<>(List.of(flags));
    all.add("--data-dir=" + directory.resolve("data"));
    return CommandLine.parse(all, Map.of()).config();
  }

  /** The advertised URL, with a question mark if it is a guess. */
  private String choice(String... flags) throws IOException {
    JoinDefaults.Result result = JoinDefaults.derive(given(flags), machine);
    return result.config().initialAdvertisePeerUrls().get(0)
        + (result.doubt().isEmpty() ? "" : "?");
  }

  private void createData() throws IOException {
    Files.createDirectories(given().memberDir().resolve("store"));
  }

  private void run(String... flags) throws IOException {
    AddressConfirmation start = new AddressConfirmation(given(flags), machine);
    createData();
    start.remember();
  }

  private String[] withCertificate(String join, String... names) {
    KeyFiles files =
        TestAuthority.in(directory, "authority")
            .issue("peer", TestAuthority.Wish.of("peer", names));
    return new String[] {
      join, "--peer-cert-file=" + files.certificate(), "--peer-key-file=" + files.key()
    };
  }

  @Test
  void aMemberThatBeganOnLoopbackWaitsForTheNameOfItsNewJoinList() throws IOException {
    run("--balsa-join=127.0.0.1");
    assertEquals("http://10.0.0.1:2380?", choice(JOIN));
  }

  @Test
  void whileDnsIsDownAMemberKeepsTheAddressThatItHad() throws IOException {
    machine.addDefaultRoute();
    machine.name("store.test", "10.0.0.1", "10.0.0.2");
    run(JOIN);
    machine.names.clear();
    assertEquals("http://10.0.0.1:2380", choice(JOIN));

    machine.name("store.test", "192.168.0.2");
    assertEquals("http://192.168.0.1:2380", choice(JOIN), "the cluster has moved");
  }

  @Test
  void aMemberWaitsForAnInterfaceThatComesUpLate() throws IOException {
    String join = "--balsa-join=10.0.0.1,10.0.0.2";
    run(join);
    machine.interfaces.remove(1);
    assertEquals("http://172.17.0.1:2380?", choice(join));
    machine.addDefaultRoute();
    assertEquals("http://192.168.0.1:2380?", choice(join));
    assertEquals("http://192.168.0.1:2380", choice("--balsa-join=10.0.0.2"), "it has moved");
  }

  @Test
  void withDataOfAnEarlierReleaseOnlyTheSoleAddressBesideBridgesIsCertain() throws IOException {
    createData();
    assertEquals("http://10.0.0.1:2380", choice(JOIN));
    machine.addDefaultRoute();
    assertEquals("http://192.168.0.1:2380?", choice(JOIN));
    machine.interfaces.subList(1, 3).clear();
    assertEquals("http://172.17.0.1:2380?", choice(JOIN));
  }

  @Test
  void aStoreThatCameAsASnapshotCountsAsData() throws IOException {
    assertEquals("http://10.0.0.1:2380?", choice(JOIN));
    Files.createDirectories(given().memberDir().resolve("store-00000000000004d2"));
    assertEquals("http://10.0.0.1:2380", choice(JOIN));
  }

  @Test
  void aWrongGuessStartsTheMemberOverOnceDnsAnswers() throws IOException {
    machine.addDefaultRoute();
    AddressConfirmation start = new AddressConfirmation(given(JOIN), machine);
    String reason =
        assertThrows(
                StartException.class, () -> start.await(CompletableFuture.completedFuture(null)))
            .getMessage();
    assertTrue(reason.contains("store.test (the name does not resolve)"), reason);

    machine.name("store.test", "10.0.0.1");
    assertThrows(RestartRequiredException.class, () -> start.await(new CompletableFuture<>()));
    assertEquals("http://10.0.0.1:2380", choice(JOIN));
  }

  @Test
  void theAddressOfAnEmbeddedMemberIsDerivedAgainAtEachStart() throws IOException {
    BalsaConfig guessed =
        given(
                JOIN,
                "--listen-peer-urls=http://172.17.0.1:7",
                "--listen-client-urls=http://172.17.0.1:8,http://127.0.0.1:8")
            .toBuilder()
            .set(DerivedSettings.LISTEN_ADDRESS, true)
            .build();
    machine.name("store.test", "10.0.0.2");
    BalsaConfig config = JoinDefaults.derive(guessed, machine).config();
    assertEquals("[http://10.0.0.1:7]", config.listenPeerUrls().toString());
    assertEquals("[http://10.0.0.1:8, http://127.0.0.1:8]", config.listenClientUrls().toString());
  }

  @ParameterizedTest
  @ValueSource(strings = {"127.0.0.1", "127.0.1.1", "127.0.2.1", "::1", "0.0.0.0"})
  void aLoopbackAddressOfTheHostsOwnNameIsPassedOver(String loopback) throws IOException {
    machine.name("node1", loopback);
    machine.name("node2", "10.0.0.2");
    assertEquals("http://10.0.0.1:2380", choice("--balsa-join=node1,node2"));
    assertEquals("http://10.0.0.1:2390", choice("--balsa-join=node1:2390,node2:2390"));
    assertEquals("http://10.0.0.1:2380", choice("--balsa-join=node2," + loopback));
    assertEquals("https://node1:2380", choice(withCertificate("--balsa-join=node2", "node1")));
  }

  @Test
  void aMachineThatIsCalledLocalhostIsNamedAfterItsAddress() throws IOException {
    machine.hostName = "localhost.localdomain";
    assertEquals(
        "10.0.0.1", JoinDefaults.derive(given("--balsa-join=10.0.0.2"), machine).config().name());
  }

  @Test
  void aWildcardIsUsedOnlyIfTheNameResolvesOrHasWorked() throws IOException {
    String[] flags = withCertificate(JOIN, "store.test", "*.store.test");
    machine.name("store.test", "10.0.0.1", "10.0.0.2");
    assertEquals("https://10.0.0.1:2380", choice(flags));

    machine.name("node1.store.test", "10.0.0.1");
    run(flags);
    machine.names.clear();
    assertEquals("https://node1.store.test:2380", choice(flags));
  }

  @Test
  void anEmptyMemberWaitsUntilItsCertificateFitsItsAddress() throws IOException {
    String[] flags = withCertificate("--balsa-join=10.0.0.2", "first.test");
    assertEquals("https://10.0.0.1:2380?", choice(flags));
    machine.name("first.test", "10.0.0.1");
    assertEquals("https://first.test:2380", choice(flags));
  }

  @ParameterizedTest
  @CsvSource({
    "http://10.0.0.1, false, '', client peer",
    "http://0.0.0.0, true, '', peer",
    "http://10.0.0.1, true, --balsa-join-secret-file=secret --balsa-insecure, client peer",
    "https://10.0.0.1, false, --balsa-join-secret-file=secret --peer-cert-file=c --peer-key-file=k --peer-trusted-ca-file=a, ''",
    "https://10.0.0.1, false, --auto-tls --peer-auto-tls, client peer",
    "https://10.0.0.1, false, --cert-file=c --key-file=k --trusted-ca-file=a --peer-cert-file=c --peer-key-file=k --peer-trusted-ca-file=a, ''",
    "http://127.0.0.2, false, '', ''",
    "http://[0:0:0:0:0:0:0:1], false, '', ''",
    "http://[::ffff:127.0.0.1], false, '', ''",
    "http://localhost, false, '', ''"
  })
  void portsThatAreOpenToTheNetworkAreInTheLogAndTheStatus(
      String host, boolean users, String flags, String open) {
    String all =
        "%s --listen-client-urls=%s:1 --listen-peer-urls=%s:2 %s"
            .formatted(JOIN, host, host, flags);
    try (LogTap log = new LogTap(ExposureCheck.class.getName())) {
      HealthBoard board = new HealthBoard();
      ExposureCheck.run(given(all.strip().split(" ")), board, () -> users, true, true);
      String status = board.toReport(_ -> true).getNoticesList().toString();
      for (String port : List.of("client", "peer")) {
        assertEquals(open.contains(port), log.lines.toString().contains("the " + port + " port"));
        assertEquals(open.contains(port), status.contains("the " + port + " port"), status);
      }
    }
  }
}
