package dev.balsa.server.platform.tls;

import static dev.balsa.server.platform.tls.TestAuthority.config;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.tls.Authorities;
import dev.balsa.client.tls.CallingContext;
import dev.balsa.client.tls.ContextRecipe;
import dev.balsa.client.tls.OddServers;
import dev.balsa.client.tls.OutgoingTrust;
import dev.balsa.client.tls.TlsLibrary;
import dev.balsa.programs.Needs;
import dev.balsa.programs.Program;
import dev.balsa.server.platform.tls.CertificateShapes.Change;
import dev.balsa.server.platform.tls.CertificateShapes.Shape;
import dev.balsa.server.platform.tls.TlsConfig.KeyFiles;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.nio.file.Path;
import java.security.KeyPair;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import javax.net.ssl.SSLContext;
import javax.net.ssl.X509ExtendedTrustManager;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Balsa and etcd accept and reject the same {@link CertificateShapes}. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class CertificateRulesTest {

  private record Row(Shape shape, DraftChain chain, KeyFiles own, Path trusted) {}

  private interface Verdict {
    boolean of(Row row) throws Exception;
  }

  @TempDir static Path directory;

  private final Map<String, KeyPair> keys = new HashMap<>();
  private final List<Row> rows = new ArrayList<>();
  private int chains;
  private KeyFiles ordinary;

  private DraftChain chain(Change change) throws Exception {
    DraftChain chain = new DraftChain("c" + chains++, keys);
    change.apply(chain);
    return chain;
  }

  /** Not before all tests, because that would also run if all of them are skipped. */
  @BeforeEach
  void issueOnce() throws Exception {
    if (ordinary != null) {
      return;
    }
    for (Shape shape : CertificateShapes.all()) {
      DraftChain chain = chain(shape.change());
      rows.add(new Row(shape, chain, chain.writeOwn(directory), chain.writeTrusted(directory)));
    }
    ordinary = chain(c -> {}).writeOwn(directory);
  }

  private static void assertVerdicts(List<Row> rows, Predicate<Shape> expected, Verdict actual)
      throws Exception {
    List<String> wrong = new ArrayList<>();
    for (Row row : rows) {
      boolean accepted = actual.of(row);
      if (accepted != expected.test(row.shape())) {
        wrong.add((accepted ? "accepts " : "rejects ") + row.shape().name());
      }
    }
    assertEquals(List.of(), wrong, wrong.size() + " of " + rows.size() + " verdicts differ");
  }

  /**
   * The first connection may only reveal that the peer needs the other TLS library. Rejected shapes
   * are not retried, because each library has a run in which it comes first.
   */
  private static boolean succeeds(boolean retry, Callable<String> greeting) throws Exception {
    return !greeting.call().isEmpty() || (retry && !greeting.call().isEmpty());
  }

  @Test
  @Tag("extended")
  @Needs(Program.ETCD)
  void theTableHasEtcdsVerdicts() throws Exception {
    EtcdVerdicts etcd = new EtcdVerdicts(directory, ordinary);
    int go = etcd.goVersion();
    List<Row> known = rows.stream().filter(row -> row.shape().sinceGo() <= go).toList();
    System.out.println("compared with Go 1." + go + ": " + known.size() + " of " + rows.size());
    List<DraftChain> all = known.stream().map(Row::chain).toList();
    List<Boolean> clients = etcd.ofClients(all);
    assertVerdicts(known, Shape::asClient, row -> clients.get(known.indexOf(row)));
    List<Boolean> servers = etcd.ofServers(all);
    assertVerdicts(known, Shape::asServer, row -> servers.get(known.indexOf(row)));
  }

  @ParameterizedTest
  @EnumSource
  @Tag("extended")
  void aServerVerifiesClientsLikeEtcd(TlsLibrary first) throws Exception {
    // A server starts with the library that accepts its own certificate.
    KeyFiles own =
        first == TlsLibrary.BORING_SSL
            ? ordinary
            : chain(CertificateShapes::kubernetes).writeOwn(directory);
    assertVerdicts(
        rows,
        Shape::asClient,
        row -> {
          SSLContext client = EtcdVerdicts.presenting(row.chain());
          try (TlsGreeter server = serverOrNull(config(own, row.trusted()))) {
            return server != null && succeeds(row.shape().asClient(), () -> server.greets(client));
          }
        });
  }

  /** The context has no ALPN, like that for etcd's peer protocol. */
  @ParameterizedTest
  @EnumSource
  @Tag("extended")
  void aClientVerifiesServersLikeEtcd(TlsLibrary first) throws Exception {
    assertVerdicts(
        rows,
        Shape::asServer,
        row -> {
          SslContext client;
          try {
            client = client(Authorities.read(row.trusted()), first);
          } catch (IOException refusedAtStart) {
            return false;
          }
          try (TlsGreeter server = serverOrNull(config(row.own(), null))) {
            return server != null
                && succeeds(row.shape().asServer(), () -> server.greets(client, row.chain().host));
          }
        });
  }

  private static SslContext client(X509ExtendedTrustManager trust, TlsLibrary first)
      throws IOException {
    OddServers odd = new OddServers();
    ContextRecipe recipe =
        new ContextRecipe(
            true,
            null,
            new OutgoingTrust(() -> trust, server -> {}, odd),
            false,
            ContextRecipe.ALL_VERSIONS,
            ContextRecipe.suites(List.of()),
            List.of());
    return new CallingContext(recipe, first, odd);
  }

  @Test
  void membersWithTheSameShapeConnectAtTheFirstAttempt() throws Exception {
    assertVerdicts(
        rows.stream().filter(row -> row.shape().asClient() || row.shape().asServer()).toList(),
        shape -> shape.asClient() && shape.asServer(),
        row -> {
          TlsConfig config = config(row.own(), row.trusted());
          try (TlsGreeter server = serverOrNull(config)) {
            return server != null
                && !server.greets(TlsClient.open(config).context(), row.chain().host).isEmpty();
          }
        });
  }

  private static TlsGreeter serverOrNull(TlsConfig config) {
    try {
      return new TlsGreeter(TlsServer.open(config));
    } catch (IOException refusedAtStart) {
      return null;
    }
  }

  @Test
  @Needs(Program.ETCD)
  void hostNamesMatchLikeInEtcd() throws Exception {
    String host = "etcd_1.shop.test";
    List<String> matching = List.of(host, "ETCD_1.Shop.test", "*.shop.test");
    List<String> names = new ArrayList<>(matching);
    names.addAll(
        List.of("*.test", "*.*.test", "etcd*.shop.test", "etcd_1.*.test", "shop.test", host + "."));
    List<DraftChain> all = new ArrayList<>();
    List<Boolean> ours = new ArrayList<>();
    for (String name : names) {
      DraftChain chain = chain(c -> c.leaf.names(false, name));
      all.add(chain);
      SslContext client = TlsClient.forCalls(chain.writeTrusted(directory), null, false).context();
      try (TlsGreeter server =
          new TlsGreeter(TlsServer.open(config(chain.writeOwn(directory), null)))) {
        ours.add(!server.greets(client, host).isEmpty());
      }
    }
    assertEquals(names.stream().map(matching::contains).toList(), ours);
    EtcdVerdicts etcd = new EtcdVerdicts(directory, ordinary);
    assertEquals(etcd.ofClients(all, "--client-cert-allowed-hostname=" + host), ours);
  }

  @Test
  @Tag("extended")
  void aPeerCertificateThatNoLibraryAcceptsStopsTheStartAndNamesTheFix() throws Exception {
    DraftChain chain =
        chain(
            c -> {
              CertificateShapes.certManager(c);
              c.leaf.key = c.key(KeyKind.ED25519, "leaf");
            });
    TlsConfig config = config(chain.writeOwn(directory), chain.writeTrusted(directory));
    String message = assertThrows(IOException.class, () -> TlsClient.open(config)).getMessage();
    assertTrue(message.contains(config.server().certificate().toString()), message);
    assertTrue(message.endsWith("with a subject such as CN=etcd"), message);
  }

  @Test
  void anOrdinaryClientAtTheSameAddressDoesNotLockOutOneThatNeedsTheOtherLibrary()
      throws Exception {
    DraftChain usual = chain(c -> {});
    DraftChain odd = chain(CertificateShapes::kubernetes);
    Path both = DraftChain.write(directory.resolve("both.pem"), List.of(usual.root, odd.root));
    try (TlsGreeter server = new TlsGreeter(TlsServer.open(config(ordinary, both)))) {
      server.greets(EtcdVerdicts.presenting(odd));
      for (DraftChain next : List.of(usual, odd, usual, odd)) {
        assertEquals(
            next.leaf.subject.toString(), "CN=" + server.greets(EtcdVerdicts.presenting(next)));
      }
    }
  }
}
