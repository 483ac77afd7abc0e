package dev.balsa.server.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.pages.Examples;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The examples on the pages compile as printed. */
class PagesTest {

  private static final Path ROOT = Examples.root();
  private static final Path CLIENT = ROOT.resolve("client/src/main/java/dev/balsa/client");
  private static final Path SERVER = ROOT.resolve("server/src/main/java/dev/balsa");
  private static final Path PAGE = ROOT.resolve("client/README.md");

  private static final List<String> IMPORTS =
      List.of(
          "dev.balsa.api.KVGrpc",
          "dev.balsa.api.RangeRequest",
          "dev.balsa.api.RangeResponse",
          "dev.balsa.client.*",
          "dev.balsa.client.discovery.*",
          "dev.balsa.client.dns.*",
          "dev.balsa.client.recipes.*",
          "dev.balsa.embedded.*",
          "dev.balsa.testkit.*",
          "io.grpc.*",
          "io.grpc.netty.shaded.io.grpc.netty.*",
          "java.io.*",
          "java.nio.file.Files",
          "java.nio.file.Path",
          "java.time.*",
          "java.util.*",
          "org.junit.jupiter.api.*",
          "org.junit.jupiter.api.extension.*",
          "static org.junit.jupiter.api.Assertions.*");

  private static final String CLIENT_ALONE = "BalsaClient client;";

  /** What somebody has who reads of one class, and does with what it gives. */
  private static final String PROGRAM =
      """
      BalsaClient client; Auth auth; Discovery discovery; EmbeddedBalsa balsa; Lease lease;
      Leadership leadership; long revision; String endpoint; Object document;
      java.security.KeyStore keyStore, trustStore; char[] password;
      javax.net.ssl.SSLContext sslContext; RangeRequest request;
      void show(Object any) {} void print(Object any, long fence) {} void use(Object any) {}
      void apply(WatchEvent event) {} void connect(java.util.List<String> endpoints) {}
      void stopWorking() {} void stopWith(Object any) {} void migrate(long fence) {}
      record Item(String name, int stock) {
        Item restock(int count) { return this; } String toJson() { return ""; }
        static Item parse(String json) { return null; }
      }
      interface Order { byte[] toByteArray(); static Order parseFrom(byte[] b) { return null; } }
      interface Mapper {
        String writeValueAsString(Object value) throws IOException;
        <T> T readValue(String text, Class<T> type) throws IOException;
      }
      SharedMap<Item> items; SharedMap.Entry<Item> read; Item item; HeldLock lock; Mapper mapper;
      record Delivery() {} Delivery delivery, reminder; WorkQueue<Delivery> deliveries, reminders;
      void send(Delivery delivery) {} SharedMap<Order> orders; Order order; String id;
      """;

  private static void assertCompile(Examples examples, int atLeast) {
    assertTrue(examples.size() >= atLeast, "only " + examples.size());
    assertEquals("", examples.mistakes());
  }

  @Test
  void packageDocsCompileWithOnlyTheClient() {
    Examples examples = new Examples(IMPORTS, CLIENT_ALONE);
    for (String each : List.of("", "discovery", "recipes")) {
      examples.addJavadoc(CLIENT.resolve(each).resolve("package-info.java"));
    }
    examples.addJavadoc(SERVER.resolve("embedded/package-info.java"));
    assertCompile(examples, 4);
  }

  @Test
  void theExampleOfTheWatchLibraryCompilesWithoutTheServer() {
    Examples examples =
        new Examples(
            List.of("dev.balsa.mvcc.*", "dev.balsa.watch.*"),
            "Store store; WatchSink sink; byte[] key, rangeEnd, value; long index, term, nowMillis;");
    examples.addJavadoc(ROOT.resolve("watch/src/main/java/dev/balsa/watch/package-info.java"));
    assertCompile(examples, 1);
  }

  @Test
  void classJavadocExamplesCompile() {
    Examples examples = new Examples(IMPORTS, PROGRAM);
    examples.addJavadocBelow(CLIENT);
    examples.addJavadocBelow(SERVER.resolve("embedded"));
    examples.addJavadocBelow(SERVER.resolve("testkit"));
    assertCompile(examples, 30);
  }

  @Test
  void tablesAndLinesOfTheClientsPageCompile() {
    Examples examples =
        new Examples(
            List.of(
                "dev.balsa.client.*",
                "dev.balsa.client.discovery.*",
                "dev.balsa.client.recipes.*",
                "io.grpc.ClientInterceptor",
                "io.reactivex.rxjava3.core.*",
                "java.nio.file.Path",
                "java.time.*",
                "org.reactivestreams.*",
                "reactor.adapter.*",
                "reactor.core.publisher.*"),
            """
            BalsaClient client; Lease lease; Duration ttl, timeout; WatchListener listener;
            Compare compare; Put put; Get get; Reply<?> reply; ValueCodec<String> codec;
            BalsaClient.Builder builder; ClientInterceptor interceptor;
            java.util.function.Function<Stm.Tx, String> function; Instant instant; Mono<String> mono;
            String work() { return ""; } Reply<String> workAsync() { return null; }
            """);
    examples.addColumn(PAGE, "Connecting", 1);
    examples.addColumn(PAGE, "Recipes", 1);
    examples.addColumn(PAGE, "Locks and elections", 1);
    examples.addColumn(PAGE, "From jetcd", 1);
    examples.addBlocks(PAGE, "Kotlin, Reactor, RxJava");
    assertCompile(examples, 28);
  }

  @Test
  void theExampleInTheReadmeCompiles() {
    Examples examples = new Examples(IMPORTS, "");
    examples.addBlocks(ROOT.resolve("README.md"), "An example");
    assertCompile(examples, 1);
  }

  @Test
  void theReadReplicaOnTheEmbeddingPageCompiles() {
    Examples examples = new Examples(IMPORTS, "");
    examples.addBlocks(
        ROOT.resolve("server/docs/embedding.md"), "A read replica in your application");
    assertCompile(examples, 1);
  }

  @Test
  void theJetcdMigrationExamplesCompile() {
    Examples examples =
        new Examples(
            List.of(
                "io.etcd.jetcd.*",
                "io.etcd.jetcd.lease.*",
                "io.etcd.jetcd.op.*",
                "io.etcd.jetcd.options.*",
                "io.grpc.stub.*"),
            """
            Client client; ByteSequence key, value, name; long lease; Watch.Listener listener;
            Cmp compare; Op put, get; StreamObserver<LeaseKeepAliveResponse> observer;
            java.util.concurrent.Future<?> future;
            """);
    assertCompile(examples.addColumn(PAGE, "From jetcd", 0), 9);
  }
}
