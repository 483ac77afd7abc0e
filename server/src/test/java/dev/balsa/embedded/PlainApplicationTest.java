package dev.balsa.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.programs.ChildJvm;
import dev.balsa.programs.Ports;
import java.io.File;
import java.io.IOException;
import java.io.StringWriter;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An application that has only Balsa's required libraries, and little of the JDK. */
class PlainApplicationTest {

  private static final Pattern NOT_REQUIRED =
      Pattern.compile(".*/(io/etcd|io/vertx|io/netty|grpc-netty|io/opentelemetry|slf4j|jose4j)/.*");

  private static final String CLASS_PATH =
      Stream.of(ChildJvm.CLASS_PATH.split(File.pathSeparator))
          .filter(each -> !NOT_REQUIRED.matcher(each.replace(File.separatorChar, '/')).matches())
          .collect(Collectors.joining(File.pathSeparator));

  @TempDir Path directory;

  @Test
  void theReadmesExamplePrintsItsLineAndNothingElse() throws Exception {
    String source = find("../README.md", "(?s)```java\n(import .*?)```");
    Path main = Files.writeString(directory.resolve("Main.java"), source);
    assertEquals(
        find("../README.md", "IO\\.println.*; // (.*)"),
        run(ChildJvm.quick().commandWithoutClass("-cp", CLASS_PATH, main)).strip());
  }

  /** Buildpacks make runtimes that have none of the JDK's own modules for management. */
  @Test
  @Tag("extended")
  void aMemberServesItsMetricsAndManyConnectionsWithoutTheOptionalModules() throws Exception {
    String modules = "java.logging,java.management,java.naming,jdk.unsupported";
    String output = run(member("--limit-modules=" + modules));
    assertFalse(output.contains("Unsafe"), output);
  }

  @Test
  @Tag("extended")
  void aMemberRunsInTheImageThatThePageDescribes() throws Exception {
    String modules = find("docs/embedding.md", "jlink .*--add-modules (\\S+)");
    Path image = directory.resolve("image");
    run(List.of(ChildJvm.tool("jlink"), "--add-modules", modules, "--output", image.toString()));
    List<String> command = member();
    command.set(0, image.resolve("bin/java").toString());
    assertTrue(Pattern.compile("(?m)^os_fd_used [1-9]").matcher(run(command)).find());
  }

  private List<String> member(String... options) {
    return ChildJvm.quick("--enable-native-access=ALL-UNNAMED")
        .options(List.of(options))
        .classPath(CLASS_PATH)
        .command(Member.class, directory.resolve("data"), Ports.free());
  }

  private static String find(String page, String pattern) throws IOException {
    Matcher matcher = Pattern.compile(pattern).matcher(Files.readString(Path.of(page)));
    assertTrue(matcher.find(), page + " lacks " + pattern);
    return matcher.group(1);
  }

  private static String run(List<String> command) throws Exception {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    try {
      String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      assertEquals(0, process.waitFor(), output);
      return output;
    } finally {
      process.destroyForcibly();
    }
  }

  /** A durable member with a secret. It prints its metrics. */
  static final class Member {

    /** More than a port admits without counting the file descriptors. */
    private static final int CONNECTIONS = 20;

    private Member() {}

    public static void main(String[] arguments) throws IOException {
      try (EmbeddedBalsa balsa =
          EmbeddedBalsa.builder()
              .join("127.0.0.1:" + arguments[1])
              .voters(1)
              .clientPort(0)
              .directory(Path.of(arguments[0]))
              .joinSecretValue("0f5c1a9e7b3d48260f5c1a9e7b3d48260f5c1a9e7b3d48260f5c1a9e7b3d4826")
              .insecure()
              .start()) {
        SmallApplication.use(balsa.client());
        URI endpoint = URI.create(balsa.endpoints().getFirst());
        List<Socket> open = new ArrayList<>();
        for (int i = 0; i < CONNECTIONS; i++) {
          open.add(new Socket(endpoint.getHost(), endpoint.getPort()));
          get(open.getLast(), i == 0 ? "/debug/vars" : "/version");
        }
        for (Socket each : open) {
          each.close();
        }
        StringWriter metrics = new StringWriter();
        balsa.member(0).monitor().writeMetrics(metrics);
        System.out.println(metrics);
      }
    }

    private static void get(Socket socket, String path) throws IOException {
      String request = "GET " + path + " HTTP/1.1\r\nHost: localhost\r\n\r\n";
      socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
      String status = new String(socket.getInputStream().readNBytes(12), StandardCharsets.UTF_8);
      assertEquals("HTTP/1.1 200", status, path);
    }
  }
}
