package dev.balsa.tools.bench.compare;

import dev.balsa.tools.bench.load.CallMaker;
import dev.balsa.tools.bench.load.LoadFigures;
import dev.balsa.tools.bench.load.LoadPlan;
import dev.balsa.tools.bench.load.LoadRun;
import dev.balsa.tools.bench.load.ProcessUsage;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The command {@code bench quiet}. */
@Command(
    name = "quiet",
    description =
        "Measures the CPU time and memory of a member in a cluster that is idle or has little to do, at several ages. Both clusters run at the same time.")
public final class QuietCommand implements Callable<Integer> {
  private static final int KEYS = 100;
  private static final int VALUE_BYTES = 100;
  private static final int IN_FLIGHT = 10;

  /** The mean of a cluster's members, and what became of its requests. */
  private record Cost(double percent, long mebibytes, double perSecond, long errors) {}

  @Spec private CommandSpec spec;
  @Mixin private TwoServers servers;
  @Mixin private DataPlace disk;

  @Option(
      names = "--members",
      paramLabel = "N",
      description = "Members of each cluster (default: ${DEFAULT-VALUE}).")
  private int members = 3;

  @Option(
      names = "--rate",
      paramLabel = "N",
      description = "Requests a second, half puts and half gets (default: none).")
  private int rate;

  @Option(
      names = "--after",
      paramLabel = "S",
      split = ",",
      defaultValue = "0,60,600",
      description = "Seconds from the start to each measurement (default: ${DEFAULT-VALUE}).")
  private List<Integer> ages;

  @Option(
      names = "--seconds",
      paramLabel = "S",
      description = "Duration of each measurement (default: ${DEFAULT-VALUE}).")
  private int seconds = 30;

  @Override
  public Integer call() throws IOException, InterruptedException {
    checkOptions();
    spec.commandLine().getOut().println(servers.heading());
    ExecutorService beside = Executors.newSingleThreadExecutor();
    try (ScratchDirectory dataOfA = disk.fresh();
        ServerGroup a = new ServerGroup(servers.a(), members, dataOfA.path())) {
      a.start(); // first, so that B cannot choose the same free ports
      try (ScratchDirectory dataOfB = disk.fresh();
          ServerGroup b = new ServerGroup(servers.b(), members, dataOfB.path())) {
        b.start();
        compare(a, b, beside);
      }
    } catch (ExecutionException e) {
      throw new IOException(e.getCause().getMessage(), e.getCause());
    } finally {
      beside.shutdownNow();
    }
    return 0;
  }

  private void checkOptions() {
    if (members < 1 || seconds < 1 || rate < 0) {
      throw new ParameterException(
          spec.commandLine(), "--members and --seconds must be at least 1, and --rate at least 0");
    }
    int end = 0;
    for (int age : ages) {
      if (age < end) {
        throw new ParameterException(
            spec.commandLine(),
            "--after must begin at 0 or later, and rise in steps of at least --seconds");
      }
      end = age + seconds;
    }
  }

  private void compare(ServerGroup a, ServerGroup b, ExecutorService beside)
      throws IOException, InterruptedException, ExecutionException {
    PrintWriter out = spec.commandLine().getOut();
    out.printf(
        "%n| after, s | %% of a core: A |     B | MiB: A |    B | requests/s: A |    B | errors: A |    B |%n");
    out.println("|--:".repeat(9) + "|");
    int end = 0;
    for (int age : ages) {
      int wait = age - end;
      Future<Cost> pending = beside.submit(() -> measure(a, wait));
      Cost ofB = measure(b, wait);
      Cost ofA = pending.get();
      out.printf(
              Locale.ROOT,
              "| %8d | %14.2f | %5.2f | %6d | %4d | %13.0f | %4.0f | %9d | %4d |%n",
              age,
              ofA.percent(),
              ofB.percent(),
              ofA.mebibytes(),
              ofB.mebibytes(),
              ofA.perSecond(),
              ofB.perSecond(),
              ofA.errors(),
              ofB.errors())
          .flush();
      end = age + seconds;
    }
  }

  /** The load also runs during the wait, because the JVM compiles only code that is used. */
  private Cost measure(ServerGroup group, int wait) throws IOException, InterruptedException {
    if (rate == 0) {
      TimeUnit.SECONDS.sleep(wait);
      ProcessUsage before = ProcessUsage.now(group.pids());
      TimeUnit.SECONDS.sleep(seconds);
      return cost(ProcessUsage.now(group.pids()).since(before), 0, 0);
    }
    List<String> leader = group.endpoints().subList(0, 1);
    ServerLoad fill = new ServerLoad(1, IN_FLIGHT, 0, "bench/", KEYS, VALUE_BYTES);
    var unused = LoadRun.run("fill", fill.once(leader, List.of()), CallMaker::puts);
    LoadPlan plan =
        new ServerLoad(1, IN_FLIGHT, rate, "bench/", KEYS, VALUE_BYTES)
            .during(seconds, wait, leader, group.pids());
    LoadFigures load = LoadRun.run("quiet", plan, its -> CallMaker.mixed(its, 1));
    return cost(load.usage(), load.perSecond(), load.failed());
  }

  private Cost cost(ProcessUsage used, double perSecond, long errors) {
    return new Cost(
        100 * used.serverCpuSeconds() / seconds / members,
        (used.serverResidentBytes() / members) >> 20,
        perSecond,
        errors);
  }
}
