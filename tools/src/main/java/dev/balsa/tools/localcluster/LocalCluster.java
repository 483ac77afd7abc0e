package dev.balsa.tools.localcluster;

import dev.balsa.tools.output.FailureText;
import dev.balsa.tools.output.LibraryMessages;
import dev.balsa.tools.output.Program;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
    name = "local-cluster",
    description =
        "Starts a cluster on this machine, listening on loopback only, and shows the"
            + " members' logs. Ctrl-C stops all members.",
    optionListHeading = "%nOptions:%n",
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:Stopped on request.",
      "1:The members could not be started: a port is in use, or the data belongs to another"
          + " cluster.",
      "2:Wrong usage."
    },
    footer = {
      "",
      "Examples:",
      "  local-cluster                       three members; the first at 127.0.0.1:2379",
      "  local-cluster --fresh               the same, after deleting existing data",
      "  local-cluster --members 5 --restart five, and restart members that die",
      "  local-cluster -- --snapshot-count 1000    pass the flags after -- to every member",
      "",
      "What to try:",
      "  etcdctl put k v; then type k 1 and Enter: m1 is killed and the others elect a leader;",
      "  etcdctl --endpoints 127.0.0.1:12379 get k still returns v. Kill a second member and",
      "  writes fail, because the quorum is two of three. Type r 1 and Enter: m1 restarts,",
      "  catches up, and the cluster accepts writes again.",
      "  Type a: m4 joins as an observer. Type k 2: ten seconds later m4 has the vote of m2.",
      "  Type w 3: m3 loses its disk, joins again as a new member, and receives all data.",
      "",
      "Names, ports and data:",
      "  The members are m1, m2, ...; their client ports are 2379, 12379, 22379, ..., and"
          + " each peer",
      "  port is one higher. Data is kept between runs in DIR/m1.etcd, DIR/m2.etcd, ...",
    })
public final class LocalCluster implements Callable<Integer> {
  private static final int CANNOT_START = 1;

  @Spec private CommandSpec spec;

  @Option(
      names = "--members",
      paramLabel = "N",
      description =
          "Number of members at the first start; so many vote (default: ${DEFAULT-VALUE}).")
  private int members = 3;

  @Option(
      names = "--data",
      paramLabel = "DIR",
      defaultValue = "local-cluster",
      description = "Directory for the members' data (default: ./${DEFAULT-VALUE}).")
  private Path data;

  @Option(names = "--fresh", description = "Delete existing data first.")
  private boolean fresh;

  @Option(names = "--restart", description = "Restart a member one second after it dies.")
  private boolean restart;

  @Option(
      names = "--no-join",
      description =
          "Start the members with --initial-cluster instead of --balsa-join, as etcd and older"
              + " servers need it; they then cannot be added or wiped.")
  private boolean noJoin;

  @Option(
      names = "--port",
      paramLabel = "PORT",
      description =
          "Client port of the first member; each further member adds 10000 (default:"
              + " ${DEFAULT-VALUE}).")
  private int port = 2_379;

  @Option(
      names = "--server",
      paramLabel = "FILE",
      defaultValue = "${env:BALSA_SERVER}",
      description = "The server's launcher (default: server/bin/balsa).")
  private Path server;

  @Parameters(paramLabel = "FLAGS", description = "Flags for every member, after --.")
  private List<String> flags = new ArrayList<>();

  private final InputStream keyboard;

  LocalCluster(InputStream keyboard) {
    this.keyboard = keyboard;
  }

  public static CommandLine commandLine(InputStream keyboard) {
    return Program.withHelp(new CommandLine(new LocalCluster(keyboard)))
        .setExecutionExceptionHandler(
            (failure, command, parsed) -> {
              FailureText.print("local-cluster: ", failure, command.getErr());
              return CANNOT_START;
            });
  }

  /** Starts the tool; the exit codes are in the help text. */
  public static void main(String[] arguments) {
    LibraryMessages.configure();
    System.exit(Program.execute(commandLine(System.in), arguments));
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    Layout layout = new Layout(members, members, joins(), port, data);
    if (layout.problem() != null) {
      throw new ParameterException(spec.commandLine(), layout.problem());
    }
    if (server == null || !Files.isExecutable(server)) {
      return fail(
          "server launcher not found at " + server + ": run mvn -q -DskipTests package first");
    }
    if (!fresh && MemberDirectories.founders(data) == members) {
      layout = layout.withMembers(Math.max(members, MemberDirectories.highest(data)));
    }
    String obstacle = layout.problem() == null ? obstacle(layout) : layout.problem();
    if (obstacle != null) {
      return fail(obstacle);
    }
    run(layout);
    return 0;
  }

  private int fail(String reason) {
    spec.commandLine().getErr().println("local-cluster: " + reason);
    return CANNOT_START;
  }

  /** Whether the members can use {@code --balsa-join}, and no flag of the user contradicts it. */
  private boolean joins() {
    return !noJoin
        && (server == null || !server.endsWith("etcd"))
        && flags.stream().noneMatch(flag -> flag.matches("--?initial-cluster(=.*)?"));
  }

  /** The reason why the cluster cannot start; null if there is none. */
  private String obstacle(Layout layout) throws IOException {
    for (int member : layout.numbers()) {
      String inUse = layout.portInUse(member);
      if (inUse != null) {
        return inUse;
      }
    }
    if (fresh) {
      MemberDirectories.delete(data);
    }
    int before = MemberDirectories.founders(data);
    return before == 0 || before == members
        ? null
        : data
            + " holds a cluster of "
            + before
            + ": use --members "
            + before
            + " to start it, or --fresh to delete it";
  }

  private void run(Layout layout) throws IOException, InterruptedException {
    Files.createDirectories(data);
    MemberDirectories.recordFounders(data, members);
    PrintWriter out = spec.commandLine().getOut();
    boolean colored =
        Boolean.getBoolean("balsa.terminal.out")
            && System.getenv().getOrDefault("NO_COLOR", "").isEmpty();
    MemberTerminal terminal = new MemberTerminal(out, colored);
    List<String> command = List.of(server.toAbsolutePath().toString());
    try (RunningCluster cluster = new RunningCluster(layout, command, flags, restart, terminal)) {
      Thread ending = new Thread(() -> close(cluster, terminal), "ending");
      Runtime.getRuntime().addShutdownHook(ending);
      listen(new TypedKeys(cluster), terminal);
      cluster.awaitQuit();
    }
  }

  private void listen(TypedKeys keys, MemberTerminal terminal) {
    Thread listener =
        new Thread(
            () -> {
              try {
                keys.readAll(keyboard);
              } catch (IOException e) {
                terminal.warn("cannot read keyboard input: " + e.getMessage());
              }
            },
            "keyboard");
    listener.setDaemon(true);
    listener.start();
  }

  private static void close(RunningCluster cluster, MemberTerminal terminal) {
    try {
      cluster.close();
    } catch (IOException e) {
      terminal.warn(e.getMessage());
    }
  }
}
