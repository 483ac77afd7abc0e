package dev.balsa.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.programs.ChildJvm;
import dev.balsa.programs.Ports;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Members and clients use none of the threads that gRPC shares. Those outlast their last user by a
 * second, so Tomcat warns of them when it undeploys the application.
 */
@Timeout(120)
class SharedThreadsTest {

  /** In a JVM of its own, because other tests do use these threads. */
  @Test
  @Tag("extended")
  void noThreadOfGrpcIsLeftAfterAClose(@TempDir Path directory) throws Exception {
    int[] ports = Ports.free(2);
    ChildJvm.Result application =
        ChildJvm.quick().run(Application.class, ports[0], ports[1], directory);
    assertEquals(0, application.exitCode(), application.output());
    assertTrue(application.output().contains("left: []"), application.output());
  }

  static final class Application {

    public static void main(String[] args) {
      try (EmbeddedBalsa first = instance(args[0], args[0], args[2]).voters(1).start();
          EmbeddedBalsa second = instance(args[0], args[1], args[2]).start();
          BalsaClient remote = BalsaClient.connect(first.endpoints().get(0))) {
        second.client().leases().grant(Duration.ofMinutes(1)).await().put("a", "1").await();
        remote.kv().put("b", "2").await();
      }
      System.out.println(
          "left: "
              + Thread.getAllStackTraces().keySet().stream()
                  .map(Thread::getName)
                  .filter(name -> name.contains("grpc"))
                  .toList());
    }

    private static EmbeddedBalsa.Builder instance(String listed, String own, String directory) {
      return EmbeddedBalsa.builder()
          .join("127.0.0.1:" + listed)
          .port(Integer.parseInt(own))
          .temporaryDirectory(Path.of(directory, own));
    }
  }
}
