package dev.balsa.tools.balsactl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.programs.Etcdctl.Output;
import dev.balsa.programs.Eventually;
import dev.balsa.programs.Needs;
import dev.balsa.programs.Program;
import dev.balsa.server.ServerCluster;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.ClusterSettings;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An operator runs observers with the commands of the guide, and replaces lost voters by them. */
class ObserverCommandsTest extends ServerCluster {

  private final Operator operator = new Operator(this);

  /** The members that the operator's commands are sent to. */
  private final Set<Integer> running = new TreeSet<>();

  /** Spares the seconds until members count as healthy. */
  @Override
  protected void adjust(BalsaConfig.Builder builder) {
    builder.set(ClusterSettings.STRICT_RECONFIG_CHECK, false);
  }

  private void startVoters() throws Exception {
    form();
    running.addAll(List.of(0, 1, 2));
  }

  private Output run(String... command) {
    String endpoints = running.stream().map(this::clientUrl).collect(Collectors.joining(","));
    return new Ctl(endpoints).balsactl("", command);
  }

  private String ok(String... command) {
    Output output = run(command);
    assertEquals(0, output.exit(), () -> List.of(command) + ": " + output);
    return output.out();
  }

  /** Returns the ID of the new observer. */
  private String addObserver(int i) throws IOException {
    operator.addObserver(0, i);
    running.add(i);
    return idOf(i);
  }

  private String idOf(int i) {
    return ok("member", "list")
        .lines()
        .filter(line -> line.contains(", m" + i + ", "))
        .map(line -> line.substring(0, line.indexOf(',')))
        .findFirst()
        .orElseThrow();
  }

  private void lose(int i) {
    running.remove(i);
    stop(i);
  }

  @Test
  @Needs(Program.ETCD)
  void anObserverServesClientsInFrontOfAnEtcd() throws Exception {
    founders = 1;
    startEtcds();
    Ctl atEtcd = new Ctl(clientUrl(0));
    assertEquals("OK\n", atEtcd.balsactl("", "put", "a", "before").out());
    operator.addObserver(0, 1);
    Ctl atObserver = new Ctl(clientUrl(1));
    assertEquals("a\nbefore\n", atObserver.balsactl("", "get", "a").out());
    Ctl.Running watch = atObserver.start(Map.of(), "", "watch", "a", "--rev=2");
    for (int i = 0; i < 10; i++) {
      Ctl writer = i % 2 == 0 ? atEtcd : atObserver;
      assertEquals("OK\n", writer.balsactl("", "put", "a", "v" + i).out());
      assertEquals("a\nv" + i + "\n", atObserver.balsactl("", "get", "a").out());
    }
    Eventually.contains("v9", watch::printed);
    assertEquals(
        "before v0 v1 v2 v3 v4 v5 v6 v7 v8 v9",
        watch
            .interrupt()
            .out()
            .lines()
            .filter(line -> !line.equals("PUT") && !line.equals("a"))
            .collect(Collectors.joining(" ")));
    stop(1);
    assertEquals("OK\n", atEtcd.balsactl("", "put", "a", "alone").out());
  }

  @Test
  @Tag("extended")
  void observersDoNotAffectClusterHealthAndCanReplaceLostVoters() throws Exception {
    startVoters();
    String first = addObserver(3);
    String second = addObserver(4);

    lose(4);
    Output health = run("endpoint", "health", "--cluster", "--command-timeout=5s");
    assertEquals(0, health.exit(), health.toString());
    List<String> sick = health.err().lines().filter(line -> line.contains("unhealthy")).toList();
    assertEquals(1, sick.size(), health.toString());
    assertTrue(sick.get(0).startsWith(clientUrl(4)), health.toString());
    assertTrue(sick.get(0).contains("has no vote"), health.toString());
    startBalsa(4, "--balsa-observer");
    running.add(4);

    String lost = idOf(2);
    lose(2);
    assertNotEquals(0, run("endpoint", "health", "--cluster", "--command-timeout=5s").exit());
    ok("member", "promote", first);
    ok("member", "remove", lost);

    lost = idOf(1);
    lose(1);
    ok("member", "remove", lost);
    ok("member", "promote", second);

    lose(0); // the two former observers are a majority
    ok("put", "--command-timeout=30s", "a", "1");
    List<String> left = new ArrayList<>(ok("member", "list").lines().toList());
    assertEquals(3, left.size(), left.toString());
    assertTrue(left.stream().allMatch(line -> line.endsWith("false")), left.toString());
  }

  @Test
  @Tag("extended")
  void withoutAQuorumTheRemainingMemberStillListsTheOthers() throws Exception {
    startVoters();
    lose(0);
    lose(1);
    Output status = run("endpoint", "status", "--cluster", "--command-timeout=5s");
    assertTrue(status.out().contains(clientUrl(2) + ", "), status.toString());
    for (int lost : List.of(0, 1)) {
      String failure = "Failed to get the status of endpoint " + clientUrl(lost);
      assertTrue(status.err().contains(failure), status.toString());
    }
    assertEquals(3, ok("member", "list", "--consistency=s").lines().count());
  }
}
