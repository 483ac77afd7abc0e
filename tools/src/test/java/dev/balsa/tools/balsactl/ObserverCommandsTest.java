package dev.balsa.tools.balsactl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.programs.Etcdctl.Output;
import dev.balsa.programs.OnPath;
import dev.balsa.programs.Ports;
import dev.balsa.programs.ServerProcess;
import dev.balsa.server.BalsaServer;
import dev.balsa.server.config.CommandLine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An operator runs observers with the commands of the guide, and replaces lost voters by them. */
class ObserverCommandsTest {

  private static final List<String> VOTERS = List.of("m0", "m1", "m2");
  private static final Pattern SETTING = Pattern.compile("(?m)^(ETCD_\\w+)=\"(.*)\"$");

  @TempDir private Path directory;
  private final Map<String, BalsaServer> servers = new HashMap<>();
  private final Map<String, int[]> ports = new HashMap<>();

  @AfterEach
  void stopAll() {
    servers.values().forEach(BalsaServer::close);
  }

  private int[] ports(String name) {
    return ports.computeIfAbsent(name, any -> Ports.free(2));
  }

  private String peerUrl(String name) {
    return Ports.url(ports(name)[1]);
  }

  private BalsaServer start(String name, Map<String, String> variables) {
    String clientUrl = Ports.url(ports(name)[0]);
    List<String> flags =
        List.of(
            "--data-dir=" + directory.resolve(name),
            "--listen-client-urls=" + clientUrl,
            "--advertise-client-urls=" + clientUrl,
            "--listen-peer-urls=" + peerUrl(name),
            "--strict-reconfig-check=false"); // spares the seconds until members count as healthy
    try {
      return BalsaServer.start(CommandLine.parse(flags, variables).config());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void startVoters() {
    String all =
        VOTERS.stream().map(name -> name + "=" + peerUrl(name)).collect(Collectors.joining(","));
    Map<String, CompletableFuture<BalsaServer>> starting = new HashMap<>();
    for (String name : VOTERS) {
      Map<String, String> variables =
          Map.of(
              "ETCD_NAME", name,
              "ETCD_INITIAL_CLUSTER", all,
              "ETCD_INITIAL_ADVERTISE_PEER_URLS", peerUrl(name));
      starting.put(
          name,
          CompletableFuture.supplyAsync(
              () -> start(name, variables), task -> new Thread(task, name).start()));
    }
    starting.forEach((name, server) -> servers.put(name, server.join()));
  }

  private Output run(String... command) {
    String running =
        servers.keySet().stream()
            .map(name -> "127.0.0.1:" + ports(name)[0])
            .collect(Collectors.joining(","));
    return new Ctl(running).balsactl("", command);
  }

  private String ok(String... command) {
    Output output = run(command);
    assertEquals(0, output.exit(), () -> List.of(command) + ": " + output);
    return output.out();
  }

  /** Starts an observer with the settings that the command prints; returns its ID. */
  private String addObserver(String name) {
    String printed = ok("member", "add", name, "--observer", "--peer-urls=" + peerUrl(name));
    servers.put(name, start(name, settings(printed)));
    return idOf(name);
  }

  private static Map<String, String> settings(String printed) {
    Map<String, String> variables = new HashMap<>();
    for (Matcher each = SETTING.matcher(printed); each.find(); ) {
      variables.put(each.group(1), each.group(2));
    }
    return variables;
  }

  private String idOf(String name) {
    return ok("member", "list")
        .lines()
        .filter(line -> line.contains(", " + name + ", "))
        .map(line -> line.substring(0, line.indexOf(',')))
        .findFirst()
        .orElseThrow();
  }

  private void lose(String name) {
    servers.remove(name).close();
  }

  /** To use another etcd: {@code -Dobserved.etcd=/opt/etcd-3.7.1/etcd}. */
  @Test
  void anObserverServesClientsInFrontOfAnEtcd() throws Exception {
    OnPath.assume("etcd");
    Path program = Path.of(System.getProperty("observed.etcd", "etcd"));
    try (ServerProcess etcd = new ServerProcess(program, directory.resolve("etcd"))) {
      etcd.start();
      ports.put("etcd", new int[] {etcd.clientPort(), 0});
      Ctl atEtcd = new Ctl("127.0.0.1:" + etcd.clientPort());
      assertEquals("OK\n", atEtcd.balsactl("", "put", "a", "before").out());
      String printed =
          atEtcd
              .balsactl("", "member", "add", "o1", "--observer", "--peer-urls=" + peerUrl("o1"))
              .out();
      servers.put("o1", start("o1", settings(printed)));
      Ctl atObserver = new Ctl("127.0.0.1:" + ports("o1")[0]);
      assertEquals("a\nbefore\n", atObserver.balsactl("", "get", "a").out());
      Ctl.Running watch = atObserver.start(Map.of(), "", "watch", "a", "--rev=2");
      for (int i = 0; i < 10; i++) {
        Ctl writer = i % 2 == 0 ? atEtcd : atObserver;
        assertEquals("OK\n", writer.balsactl("", "put", "a", "v" + i).out());
        assertEquals("a\nv" + i + "\n", atObserver.balsactl("", "get", "a").out());
      }
      while (!watch.printed().contains("v9")) {
        Thread.onSpinWait();
      }
      assertEquals(
          "before v0 v1 v2 v3 v4 v5 v6 v7 v8 v9",
          watch
              .interrupt()
              .out()
              .lines()
              .filter(line -> !line.equals("PUT") && !line.equals("a"))
              .collect(Collectors.joining(" ")));
      stopAll();
      servers.clear();
      assertEquals("OK\n", atEtcd.balsactl("", "put", "a", "alone").out());
    }
  }

  @Test
  @Tag("extended")
  void observersDoNotAffectClusterHealthAndCanReplaceLostVoters() {
    startVoters();
    String first = addObserver("o1");
    String second = addObserver("o2");

    lose("o2");
    Output health = run("endpoint", "health", "--cluster", "--command-timeout=5s");
    assertEquals(0, health.exit(), health.toString());
    List<String> sick = health.err().lines().filter(line -> line.contains("unhealthy")).toList();
    assertEquals(1, sick.size(), health.toString());
    assertTrue(sick.get(0).startsWith(Ports.url(ports("o2")[0])), health.toString());
    assertTrue(sick.get(0).contains("has no vote"), health.toString());
    servers.put("o2", start("o2", Map.of("ETCD_NAME", "o2", "ETCD_BALSA_OBSERVER", "true")));

    String lost = idOf("m2");
    lose("m2");
    assertNotEquals(0, run("endpoint", "health", "--cluster", "--command-timeout=5s").exit());
    ok("member", "promote", first);
    ok("member", "remove", lost);

    lost = idOf("m1");
    lose("m1");
    ok("member", "remove", lost);
    ok("member", "promote", second);

    lose("m0"); // the two former observers are a majority
    ok("put", "--command-timeout=30s", "a", "1");
    List<String> left = new ArrayList<>(ok("member", "list").lines().toList());
    assertEquals(3, left.size(), left.toString());
    assertTrue(left.stream().allMatch(line -> line.endsWith("false")), left.toString());
  }

  @Test
  @Tag("extended")
  void withoutAQuorumTheRemainingMemberStillListsTheOthers() {
    startVoters();
    lose("m0");
    lose("m1");
    Output status = run("endpoint", "status", "--cluster", "--command-timeout=5s");
    assertTrue(status.out().contains(Ports.url(ports("m2")[0]) + ", "), status.toString());
    for (String lost : List.of("m0", "m1")) {
      String failure = "Failed to get the status of endpoint " + Ports.url(ports(lost)[0]);
      assertTrue(status.err().contains(failure), status.toString());
    }
    assertEquals(3, ok("member", "list", "--consistency=s").lines().count());
  }
}
