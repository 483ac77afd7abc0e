package dev.balsa.comparison.failover;

import dev.balsa.comparison.process.InstanceProcess;
import dev.balsa.comparison.process.ThreeInstances;
import dev.balsa.comparison.process.WorkDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/** Runs each fault on a new cluster, and prints a table in Markdown. */
public final class EmbeddedFailover {

  private static final String USAGE =
      """
      usage: run failover
      Kills or freezes one of three instances with an embedded member, and prints the errors and
      longest waits in the other two. It takes two minutes. BALSA_CHECKOUT names another build.""";

  private static final long WARM_UP_MILLIS = 8_000;
  private static final long HEALTHY_MILLIS = 1_000;
  private static final long FAULT_MILLIS = 15_000;

  private enum Fault {
    KILL,
    STOP
  }

  private EmbeddedFailover() {}

  /** Exits with 2 if there are arguments. */
  public static void main(String[] args) throws IOException, InterruptedException {
    if (args.length > 0) {
      boolean asked = List.of(args).contains("--help");
      (asked ? System.out : System.err).println(USAGE);
      System.exit(asked ? 0 : 2);
    }
    WorkDirectory work = WorkDirectory.create();
    System.out.println(
        """
        | signal | member | failed requests | longest request, s | longest delay of an event, s \
        | lost leases of 2 |
        |---|---|--:|--:|--:|--:|""");
    for (Fault fault : Fault.values()) {
      for (String role : List.of("follower", "leader")) {
        String figures = measure(fault, role.equals("leader"), work.folder(fault + "-" + role));
        System.out.printf("| SIG%s | %s | %s |%n", fault, role, figures);
      }
    }
    work.finish(false);
  }

  private static String measure(Fault fault, boolean ofLeader, Path work)
      throws IOException, InterruptedException {
    try (ThreeInstances instances = new ThreeInstances()) {
      Path libraries = Path.of(System.getProperty("libraries.balsa"));
      instances.start(libraries, List.of(FailoverInstance.class.getName()), work);
      instances.askAll("load", WARM_UP_MILLIS);
      List<InstanceProcess> ordered = instances.leaderLast();
      List<InstanceProcess> others = ofLeader ? ordered.subList(0, 2) : ordered.subList(1, 3);
      for (InstanceProcess each : others) {
        each.send("load " + (HEALTHY_MILLIS + FAULT_MILLIS));
      }
      TimeUnit.MILLISECONDS.sleep(HEALTHY_MILLIS);
      signal(ordered.get(ofLeader ? 2 : 0), fault);
      return figures(others);
    }
  }

  private static void signal(InstanceProcess victim, Fault fault)
      throws IOException, InterruptedException {
    var kill = new ProcessBuilder("sh", "-c", "kill -" + fault + " " + victim.pid());
    if (kill.inheritIO().start().waitFor() != 0) {
      throw new IOException("cannot send SIG" + fault + " to process " + victim.pid());
    }
  }

  private static String figures(List<InstanceProcess> loaded) throws IOException {
    long failed = 0;
    long requestNanos = 0;
    long eventNanos = 0;
    long lost = 0;
    for (InstanceProcess each : loaded) {
      failed += each.answer(FAULT_MILLIS);
      requestNanos = Math.max(requestNanos, each.ask("request"));
      eventNanos = Math.max(eventNanos, each.ask("event"));
      lost += each.ask("lost");
    }
    return String.format(
        Locale.ROOT, "%d | %.1f | %.1f | %d", failed, requestNanos / 1e9, eventNanos / 1e9, lost);
  }
}
