package dev.balsa.server;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Tls;
import dev.balsa.programs.Eventually;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.ClientTlsSettings;
import dev.balsa.server.config.ClusterSettings;
import dev.balsa.server.config.MemberSettings;
import dev.balsa.server.config.PeerTlsSettings;
import dev.balsa.server.platform.tls.TestAuthority;
import dev.balsa.server.platform.tls.TestAuthority.Wish;
import dev.balsa.server.platform.tls.TlsConfig;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Three members that know each other by host names, as in Docker Compose, with certificates for
 * these names; one of them returns under another address. This is a separate program, because it
 * needs a network in which it can serve DNS.
 */
final class MovingMember {

  private static final int SIZE = 3;
  private static final long DOWN_NANOS = 1_500_000_000L;

  private final Path directory;
  private final DnsServer dns;
  private final BalsaServer[] servers = new BalsaServer[SIZE];
  private final TestAuthority authority;
  private final TlsConfig.KeyFiles shown;

  private MovingMember(Path directory, DnsServer dns) {
    this.directory = directory;
    this.dns = dns;
    authority = TestAuthority.in(directory.resolve("certificates"), "known");
    shown = authority.issue("member", Wish.of("member", host(0), host(1), host(2)));
  }

  public static void main(String[] args) throws Exception {
    // The threads of the members would keep a failed run alive.
    Thread.currentThread()
        .setUncaughtExceptionHandler(
            (thread, failure) -> {
              failure.printStackTrace();
              System.exit(1);
            });
    try (DnsServer dns = new DnsServer(Map.of(), 53)) {
      new MovingMember(Path.of(args[0]), dns).run();
    }
    System.exit(0);
  }

  private static String host(int i) {
    return "shop_member_" + i + ".cluster.test";
  }

  private void start(int i, String address) {
    try {
      dns.move(host(i), InetAddress.getByName(address));
      servers[i] =
          BalsaServer.start(
              BalsaConfig.builder()
                  .set(MemberSettings.NAME, host(i))
                  .set(MemberSettings.DATA_DIR, directory.resolve("m" + i).toString())
                  .set(ClientTlsSettings.CERT_FILE, shown.certificate().toString())
                  .set(ClientTlsSettings.KEY_FILE, shown.key().toString())
                  .set(PeerTlsSettings.PEER_CERT_FILE, shown.certificate().toString())
                  .set(PeerTlsSettings.PEER_KEY_FILE, shown.key().toString())
                  .set(PeerTlsSettings.PEER_TRUSTED_CA_FILE, authority.certificate().toString())
                  // All calls come from the first loopback address, which has another name.
                  .set(PeerTlsSettings.PEER_SKIP_CLIENT_SAN_VERIFICATION, true)
                  .set(MemberSettings.LISTEN_CLIENT_URLS, url(address, 2379))
                  .set(ClusterSettings.ADVERTISE_CLIENT_URLS, url(host(i), 2379))
                  .set(MemberSettings.LISTEN_PEER_URLS, url(address, 2380))
                  .set(ClusterSettings.INITIAL_ADVERTISE_PEER_URLS, url(host(i), 2380))
                  .set(
                      ClusterSettings.INITIAL_CLUSTER,
                      IntStream.range(0, SIZE)
                          .mapToObj(each -> host(each) + "=https://" + host(each) + ":2380")
                          .collect(Collectors.joining(",")))
                  .build());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static List<URI> url(String host, int port) {
    return List.of(URI.create("https://" + host + ":" + port));
  }

  private void run() throws IOException {
    for (int i = 0; i < SIZE; i++) {
      dns.move(host(i), InetAddress.getByName("127.0.0." + (10 + i)));
    }
    ExecutorService starters = Executors.newFixedThreadPool(SIZE);
    IntStream.range(0, SIZE)
        .mapToObj(i -> CompletableFuture.runAsync(() -> start(i, "127.0.0." + (10 + i)), starters))
        .toList()
        .forEach(CompletableFuture::join);
    int follower = servers[0].memberApi().cluster().status().leader() ? 1 : 0;
    int other = servers[2].memberApi().cluster().status().leader() ? 2 : 1 - follower;
    try (BalsaClient client = connect(host(follower));
        BalsaClient writer = connect(host(other))) {
      client.kv().put("a", "0").await();
      servers[follower].close();
      long downUntil = System.nanoTime() + DOWN_NANOS;
      Eventually.until(
          "the end of the downtime",
          () -> {
            writer.kv().put("a", "1").await(); // the others now look for the stopped member
            return System.nanoTime() >= downUntil;
          });
      String elsewhere = "127.0.0." + (20 + follower);
      CompletableFuture<Long> opened =
          CompletableFuture.supplyAsync(() -> opened(elsewhere), starters);
      CompletableFuture<Long> served =
          CompletableFuture.supplyAsync(
              () -> {
                client.kv().get("a").await();
                return System.nanoTime();
              },
              starters);
      start(follower, elsewhere);
      long ready = System.nanoTime();
      System.out.println("member " + millis(ready - opened.join()));
      System.out.println("client " + millis(served.join() - ready));
    }
    for (BalsaServer server : servers) {
      server.close();
    }
  }

  private BalsaClient connect(String host) {
    return BalsaClient.builder()
        .endpoints("https://" + host + ":2379")
        .tls(Tls.trusting(authority.certificate()))
        .build();
  }

  private static long millis(long nanos) {
    return Math.max(0, nanos / 1_000_000);
  }

  /** Waits until the peer port of a member is open. */
  private static long opened(String address) {
    while (true) {
      try (Socket socket = new Socket()) {
        socket.connect(new InetSocketAddress(address, 2380));
        return System.nanoTime();
      } catch (IOException notYet) {
        // The moment is measured, so the pauses must not grow.
        LockSupport.parkNanos(1_000_000);
      }
    }
  }
}
