package dev.balsa.jepsen.live;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.balsa.api.AuthGrpc;
import dev.balsa.api.AuthUserAddRequest;
import dev.balsa.api.Compare;
import dev.balsa.api.KVGrpc;
import dev.balsa.api.PutRequest;
import dev.balsa.api.RequestOp;
import dev.balsa.api.TxnRequest;
import dev.balsa.jepsen.live.client.LiveConnections;
import dev.balsa.programs.Ports;
import dev.balsa.programs.ServerProcess;
import io.grpc.ManagedChannel;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The class archive from the build covers the first requests to a server. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "only Linux shows whether an archive is in use")
class ClassArchiveTest {

  private static final Path PROGRAM =
      Path.of(System.getProperty("live.server", "../server/bin/balsa"))
          .toAbsolutePath()
          .normalize();

  /** A few classes that the JVM occasionally generates or looks up itself. */
  private static final int CLASSES_FROM_JARS = 10;

  private static final ByteString KEY = ByteString.copyFromUtf8("first");

  /**
   * A class from a jar must be read, verified and linked; in a signed jar its signature is
   * verified, too.
   */
  @Test
  @Tag("extended")
  void firstRequestsLoadTheirClassesFromTheArchive(@TempDir Path directory) throws Exception {
    Path loaded = directory.resolve("loaded.txt");
    Map<String, String> environment = Map.of("BALSA_JAVA_OPTS", "-Xlog:class+load:file=" + loaded);
    try (ServerProcess server =
        new ServerProcess(PROGRAM, directory.resolve("data"), environment)) {
      server.start();
      try (LiveConnections client =
          new LiveConnections(List.of("127.0.0.1:" + server.clientPort()))) {
        ManagedChannel channel = client.channel(0);
        assertTrue(KVGrpc.newBlockingStub(channel).txn(transaction()).getSucceeded());
        AuthUserAddRequest user =
            AuthUserAddRequest.newBuilder().setName("first").setPassword("first").build();
        assertEquals(2, AuthGrpc.newBlockingStub(channel).userAdd(user).getHeader().getRevision());
      }
      URI metrics = URI.create(Ports.url(server.clientPort()) + "/metrics");
      HttpResponse<String> response =
          HttpClient.newHttpClient()
              .send(HttpRequest.newBuilder(metrics).build(), HttpResponse.BodyHandlers.ofString());
      assertEquals(200, response.statusCode());
      server.terminate();
    }
    List<String> classes = Files.readAllLines(loaded);
    assertTrue(
        classes.stream()
            .anyMatch(line -> line.contains(".ServerMain source: shared objects file")));
    List<String> fromJars =
        classes.stream().filter(line -> line.contains("source: file:")).toList();
    assertTrue(fromJars.size() <= CLASSES_FROM_JARS, () -> String.join("\n", fromJars));
  }

  /** The first request of a Kubernetes API server: create a key unless it exists. */
  private static TxnRequest transaction() {
    return TxnRequest.newBuilder()
        .addCompare(
            Compare.newBuilder()
                .setKey(KEY)
                .setTarget(Compare.CompareTarget.MOD)
                .setResult(Compare.CompareResult.EQUAL)
                .setModRevision(0))
        .addSuccess(
            RequestOp.newBuilder().setRequestPut(PutRequest.newBuilder().setKey(KEY).setValue(KEY)))
        .build();
  }
}
