package dev.balsa.tools.balsactl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.programs.Etcdctl.Output;
import dev.balsa.programs.OnPath;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An operator runs observers with the commands of the guide, and replaces lost voters by them. */
class ObserverCommandsTest {

  /** To use another etcd: {@code -Dobserved.etcd=/opt/etcd-3.7.1/etcd}. */
  private static final Path ETCD = Path.of(System.getProperty("observed.etcd", "etcd"));

  @TempDir private Path directory;
  @AutoClose private OperatedCluster cluster;

  /** The members that the operator's commands are sent to. */
  private final Set<String> running = new TreeSet<>();

  private void startVoters() throws Exception {
    cluster = new OperatedCluster(directory, ETCD, false, "m0", "m1", "m2");
    cluster.startBalsas("m0", "m1", "m2");
    running.addAll(List.of("m0", "m1", "m2"));
  }

  private Output run(String... command) {
    String endpoints = running.stream().map(cluster::endpoint).collect(Collectors.joining(","));
    return new Ctl(endpoints).balsactl("", command);
  }

  private String ok(String... command) {
    Output output = run(command);
    assertEquals(0, output.exit(), () -> List.of(command) + ": " + output);
    return output.out();
  }

  private String url(String name) {
    return "http://" + cluster.endpoint(name);
  }

  /** Returns the ID of the new observer. */
  private String addObserver(String name) throws IOException {
    cluster.addObserver("m0", name);
    running.add(name);
    return idOf(name);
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
    running.remove(name);
    cluster.stop(name);
  }

  @Test
  void anObserverServesClientsInFrontOfAnEtcd() throws Exception {
    OnPath.assume("etcd");
    cluster = new OperatedCluster(directory, ETCD, false, "etcd");
    cluster.startEtcd("etcd");
    Ctl atEtcd = new Ctl(cluster.endpoint("etcd"));
    assertEquals("OK\n", atEtcd.balsactl("", "put", "a", "before").out());
    cluster.addObserver("etcd", "o1");
    Ctl atObserver = new Ctl(cluster.endpoint("o1"));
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
    cluster.stop("o1");
    assertEquals("OK\n", atEtcd.balsactl("", "put", "a", "alone").out());
  }

  @Test
  @Tag("extended")
  void observersDoNotAffectClusterHealthAndCanReplaceLostVoters() throws Exception {
    startVoters();
    String first = addObserver("o1");
    String second = addObserver("o2");

    lose("o2");
    Output health = run("endpoint", "health", "--cluster", "--command-timeout=5s");
    assertEquals(0, health.exit(), health.toString());
    List<String> sick = health.err().lines().filter(line -> line.contains("unhealthy")).toList();
    assertEquals(1, sick.size(), health.toString());
    assertTrue(sick.get(0).startsWith(url("o2")), health.toString());
    assertTrue(sick.get(0).contains("has no vote"), health.toString());
    cluster.startBalsa("o2", "--balsa-observer");
    running.add("o2");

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
  void withoutAQuorumTheRemainingMemberStillListsTheOthers() throws Exception {
    startVoters();
    lose("m0");
    lose("m1");
    Output status = run("endpoint", "status", "--cluster", "--command-timeout=5s");
    assertTrue(status.out().contains(url("m2") + ", "), status.toString());
    for (String lost : List.of("m0", "m1")) {
      String failure = "Failed to get the status of endpoint " + url(lost);
      assertTrue(status.err().contains(failure), status.toString());
    }
    assertEquals(3, ok("member", "list", "--consistency=s").lines().count());
  }
}
