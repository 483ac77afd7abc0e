package dev.balsa.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.embedded.EmbeddedState;
import dev.balsa.programs.Eventually;
import dev.balsa.server.state.apply.ClusterFormat;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;

/** Properties start a member inside the application. */
public class EmbeddedMemberTest {

  @TempDir Path directory;

  @EnableAutoConfiguration
  static class Application {

    @Bean
    LastWords lastWords() {
      return new LastWords();
    }
  }

  /** A bean whose dependency on the member is unknown to Spring. */
  static final class LastWords implements DisposableBean {
    Runnable action = () -> {};

    @Override
    public void destroy() {
      action.run();
    }
  }

  private ConfigurableApplicationContext run(String... more) {
    List<String> arguments = new ArrayList<>(List.of(more));
    arguments.add("--spring.main.banner-mode=off");
    arguments.add("--logging.level.root=off");
    return SpringApplication.run(Application.class, arguments.toArray(String[]::new));
  }

  private String data() {
    return "--balsa.embedded.directory=" + directory.resolve("data");
  }

  /** Returns the health as text, because its types differ between the versions of Spring Boot. */
  static String health(ConfigurableApplicationContext app) throws ReflectiveOperationException {
    Object indicator = app.getBean("balsaMemberHealthIndicator");
    return indicator.getClass().getInterfaces()[0].getMethod("health").invoke(indicator).toString();
  }

  @Test
  @Timeout(120)
  @Tag("extended")
  void aPropertyFinishesTheUpgradeOfAnEarlierReleasesData() throws Exception {
    Path released = Path.of("../../tools/src/test/resources/releases/182f6760.zip");
    try (FileSystem archive = FileSystems.newFileSystem(released);
        Stream<Path> files = Files.walk(archive.getPath("data"))) {
      for (Path file : files.toList()) {
        Files.copy(file, directory.resolve(file.toString()));
      }
    }
    try (ConfigurableApplicationContext app = run(data(), "--balsa.embedded.finish-upgrade=true")) {
      Eventually.until(
          "the latest format",
          () -> {
            assertEquals(EmbeddedState.RUNNING, app.getBean(EmbeddedBalsa.class).state());
            return Files.exists(
                directory.resolve("data/member/wal/cluster-format-" + ClusterFormat.LATEST));
          });
    }
  }

  @Test
  @Timeout(120)
  void theMembersStatusNamesPropertiesAndNoFlags() {
    try (var app = run(data(), "--balsa.embedded.flags.quota-backend-bytes=1")) {
      Eventually.contains(
          "raise balsa.embedded.flags.quota-backend-bytes",
          () -> app.getBean(EmbeddedBalsa.class).member(0).monitor().status().toString());
    }
  }

  @Test
  void theLeaderPriorityReachesTheMember() {
    RuntimeException refusal =
        assertThrows(
            RuntimeException.class, () -> run(data(), "--balsa.embedded.leader-priority=high"));
    StringWriter trace = new StringWriter();
    refusal.printStackTrace(new PrintWriter(trace));
    assertTrue(trace.toString().contains("for balsa.embedded.leader-priority"), trace::toString);
    assertTrue(trace.toString().contains("a number from 0 to 1000"), trace::toString);
  }

  @Test
  void theMemberStartsBeforeTheImportAndStopsAfterEveryBean() throws Exception {
    EmbeddedBalsa first;
    try (ConfigurableApplicationContext app = run(data(), "--balsa.embedded.name=app-0")) {
      first = app.getBean(EmbeddedBalsa.class);
      app.getBean(BalsaClient.class).kv().put("config/limit", "7").await();
      app.getBean(LastWords.class).action =
          () -> first.client().kv().put("config/last", "bye").await();
    }
    assertEquals(EmbeddedState.STOPPED, first.state());
    try (ConfigurableApplicationContext app =
        run(data(), "--balsa.embedded.name=app-0", "--spring.config.import=balsa:config/")) {
      assertEquals("7", app.getEnvironment().getProperty("limit"));
      assertEquals("bye", app.getEnvironment().getProperty("last"));

      MeterRegistry meters = app.getBean(MeterRegistry.class);
      assertEquals(2, meters.get("balsa.member.keys").gauge().value());
      assertTrue(meters.get("balsa.member.ranges").functionCounter().count() > 0);
      meters.getMeters().stream()
          .filter(meter -> meter.getId().getName().startsWith("balsa.member."))
          .forEach(
              meter ->
                  meter
                      .measure()
                      .forEach(
                          value ->
                              assertFalse(
                                  Double.isNaN(value.getValue()), meter.getId().getName())));
      String up = health(app);
      assertTrue(up.startsWith("UP {name=app-0, state=RUNNING") && up.contains("role=leader,"), up);

      app.getBean(EmbeddedBalsa.class).member(0).stop();
      assertEquals("OUT_OF_SERVICE {name=app-0, state=STOPPED}", health(app));
      assertEquals(0, meters.get("balsa.member.running").gauge().value());
    }
  }

  @Test
  @Tag("extended")
  void aMemberThatWaitsForAnImportSaysSoBeforeLoggingIsConfigured() throws Exception {
    int port;
    try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      port = free.getLocalPort();
    }
    PrintStream errors = System.err;
    ByteArrayOutputStream written = new ByteArrayOutputStream();
    System.setErr(new PrintStream(written, true, StandardCharsets.UTF_8));
    try {
      for (int millis = 3_000;
          !written.toString(StandardCharsets.UTF_8).contains("no cluster found");
          millis *= 2) {
        assertTrue(millis < 30_000, written.toString(StandardCharsets.UTF_8));
        String timeout = "--balsa.embedded.start-timeout=" + millis + "ms";
        RuntimeException late =
            assertThrows(
                RuntimeException.class,
                () ->
                    run(
                            "--balsa.embedded.join=127.0.0.1:" + port,
                            "--balsa.embedded.client-port=-1",
                            data(),
                            timeout,
                            "--spring.config.import=balsa:config/")
                        .close());
        assertTrue(
            late.getMessage().contains("not ready within the start timeout"), late.getMessage());
      }
    } finally {
      System.setErr(errors);
    }
  }
}
