package dev.balsa.spring;

import dev.balsa.embedded.EmbeddedBalsa;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;

/** The instances of one application in this JVM, whose members have a join secret. */
final class LocalInstances implements AutoCloseable {

  @EnableAutoConfiguration
  static class Application {}

  private final Path directory;
  private final Path secret;
  private final List<Integer> ports = new ArrayList<>();
  private final List<Runnable> stops = new ArrayList<>();

  LocalInstances(Path directory, int count) throws IOException {
    this.directory = directory;
    secret = Files.writeString(directory.resolve("secret"), "0123456789abcdef".repeat(4));
    while (ports.size() < count) {
      try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
        if (!ports.contains(free.getLocalPort())) {
          ports.add(free.getLocalPort());
        }
      }
    }
  }

  private String addresses() {
    return ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
  }

  /** Starts the first instance, the only one with Spring. */
  ConfigurableApplicationContext run(SpringApplication application, String... arguments) {
    application.setDefaultProperties(
        Map.of(
            "spring.main.banner-mode", "off",
            "logging.level.root", "off",
            "balsa.embedded.join", addresses(),
            "balsa.embedded.port", ports.get(0),
            "balsa.embedded.voters", ports.size(),
            "balsa.embedded.join-secret", secret.toString(),
            "balsa.embedded.flags.election-timeout", "1000",
            "balsa.embedded.directory", directory.resolve("app-0").toString()));
    ConfigurableApplicationContext context = application.run(arguments);
    stops.add(context::close);
    return context;
  }

  ConfigurableApplicationContext run(String... arguments) {
    return run(new SpringApplication(Application.class), arguments);
  }

  /** Starts the member of another instance in the background. */
  EmbeddedBalsa startPeer(int index) {
    EmbeddedBalsa peer =
        EmbeddedBalsa.builder()
            .join(addresses())
            .port(ports.get(index))
            .voters(ports.size())
            .name("app-" + index)
            .joinSecret(secret)
            .flag("election-timeout", "1000")
            .directory(directory.resolve("app-" + index))
            .startAsync();
    stops.add(peer::close);
    return peer;
  }

  /** Returns what an action prints on standard output and standard error. */
  static String printedBy(Runnable action) {
    PrintStream out = System.out;
    PrintStream err = System.err;
    ByteArrayOutputStream written = new ByteArrayOutputStream();
    System.setOut(new PrintStream(written, true, StandardCharsets.UTF_8));
    System.setErr(System.out);
    try {
      action.run();
    } finally {
      System.setOut(out);
      System.setErr(err);
    }
    return written.toString(StandardCharsets.UTF_8);
  }

  @Override
  public void close() {
    stops.forEach(Runnable::run);
  }
}
