package dev.balsa.tools.balsactl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.balsa.programs.Etcdctl.Output;
import dev.balsa.server.ServerCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Runs balsactl against the fixed members of a test's cluster. */
public final class Operator {

  private static final Pattern SETTING = Pattern.compile("(?m)^(ETCD_\\w+)=\"(.*)\"$");

  private final ServerCluster cluster;
  private final List<String> login = new ArrayList<>();

  public Operator(ServerCluster cluster) {
    this.cluster = cluster;
  }

  /** Adds an observer through a member, and starts it with the printed settings. */
  public void addObserver(int through, int i) throws IOException {
    String printed =
        ok(through, "member", "add", "m" + i, "--observer", "--peer-urls=" + cluster.peerUrl(i));
    Map<String, String> variables = new HashMap<>();
    for (Matcher each = SETTING.matcher(printed); each.find(); ) {
      variables.put(each.group(1), each.group(2));
    }
    variables.keySet().removeAll(List.of("ETCD_NAME", "ETCD_INITIAL_ADVERTISE_PEER_URLS"));
    copyCertificate(through, i);
    cluster.startBalsa(i, variables);
  }

  /** Gives a new member the certificate that another has generated, if it has one. */
  public void copyCertificate(int from, int to) throws IOException {
    Path generated = cluster.data(from).resolve("fixtures");
    if (Files.exists(generated)) {
      copy(generated, cluster.data(to).resolve("fixtures"));
    }
  }

  public static void copy(Path from, Path to) throws IOException {
    Files.createDirectories(to.getParent());
    try (Stream<Path> paths = Files.walk(from)) {
      for (Path path : paths.toList()) {
        Files.copy(path, to.resolve(from.relativize(path)));
      }
    }
  }

  /** Enables authentication; later commands run as root unless they name a user. */
  public void enableUsers(int through) {
    ok(through, "user", "add", "root:secret");
    ok(through, "user", "grant-role", "root", "root");
    ok(through, "user", "add", "ann:secret");
    ok(through, "auth", "enable");
    login.add("--user=root:secret");
  }

  /** Runs balsactl against one member. */
  public Output run(int i, String... command) {
    List<String> words = new ArrayList<>(List.of(command));
    words.add("--endpoints=" + cluster.clientUrl(i));
    if (words.stream().noneMatch(word -> word.startsWith("--command-timeout="))) {
      words.add("--command-timeout=30s");
    }
    if (words.stream().noneMatch(word -> word.startsWith("--user="))) {
      words.addAll(login);
    }
    return BalsaCtlRun.run(new byte[0], words.toArray(String[]::new));
  }

  public String ok(int i, String... command) {
    Output output = run(i, command);
    assertEquals(0, output.exit(), () -> List.of(command) + ": " + output);
    return output.out();
  }

  /** The error of a command that must fail. */
  public String refused(int i, String... command) {
    Output output = run(i, command);
    assertNotEquals(0, output.exit(), () -> List.of(command) + ": " + output);
    return output.err();
  }
}
