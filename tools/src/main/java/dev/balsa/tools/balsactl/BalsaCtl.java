package dev.balsa.tools.balsactl;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.NotAllowedException;
import dev.balsa.server.config.RawArguments;
import dev.balsa.tools.onecall.OneCall;
import dev.balsa.tools.output.FailureText;
import dev.balsa.tools.output.LibraryMessages;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.File;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The command {@code balsactl}. */
@Command(
    name = "balsactl",
    description =
        "Command-line client for Balsa and etcd, with etcdctl's commands, flags and"
            + " ETCDCTL_... variables.",
    commandListHeading = "%nCommands (see balsactl COMMAND --help):%n",
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:Done.",
      "1:The command failed; 2 to 5 mean the same as in etcdctl.",
      "128:Wrong usage."
    },
    footer = {
      "",
      "Examples:",
      "  balsactl put greeting hello",
      "  balsactl get --prefix config/ -w json",
      "  balsactl watch --prefix config/ --rev 1",
      "  balsactl get --prefix config/ --at 10m            read the keys as of ten minutes ago",
      "  balsactl undo --prefix config/ --to 09:30         revert the keys to their state at 09:30",
      "  balsactl lock nightly -- ./backup.sh              run a command while holding a lock",
      "  balsactl --endpoints a:2379,b:2379,c:2379 endpoint status -w table",
      "  source <(balsactl completion bash)                enable shell completion",
    })
final class BalsaCtl implements AutoCloseable {

  @Mixin private GlobalFlags flags;

  private final Terminal terminal;
  private final List<String> toRun;
  private BalsaClient client;

  /**
   * @param toRun the command behind {@code --}, for commands that run another one
   */
  BalsaCtl(Terminal terminal, List<String> toRun) {
    this.terminal = terminal;
    this.toRun = toRun;
  }

  /** Runs the command and ends the process with its exit code. */
  @SuppressWarnings("SystemConsoleNull") // launch.cmd selects the console that can be null
  public static void main(String[] args) {
    LibraryMessages.configure();
    // Commands that keep running must find a restarted pod at its new address.
    System.getProperties().putIfAbsent("balsa.dns.bypassCache", "true");
    // The launcher passes this on: before version 22 the JVM cannot tell a terminal from a file.
    boolean screen = Boolean.getBoolean("balsa.terminal.out");
    // The Windows launcher cannot; there, the JVM has a console if nothing is redirected.
    boolean typed =
        Boolean.getBoolean("balsa.terminal.in")
            || (File.separatorChar == '\\' && System.console() != null);
    Terminal terminal =
        new Terminal(
            System.in,
            new FileOutputStream(FileDescriptor.out),
            new FileOutputStream(FileDescriptor.err),
            System.getenv(),
            screen,
            typed ? prompt -> System.console().readPassword(prompt) : null);
    Thread atEnd = new Thread(() -> interrupted(terminal), "balsactl-interrupted");
    Runtime.getRuntime().addShutdownHook(atEnd);
    int exitCode = run(terminal, RawArguments.of(args));
    if (Runtime.getRuntime().removeShutdownHook(atEnd)) {
      System.exit(exitCode);
    }
  }

  /**
   * Handles Ctrl-C: a command that holds a lock, lease or leadership releases it first; the exit
   * code is 0.
   */
  private static void interrupted(Terminal terminal) {
    if (terminal.interrupted().getNumberOfDependents() > 0) {
      terminal.interrupted().complete(null);
      Runtime.getRuntime().halt(0);
    }
  }

  /** Runs one command on a terminal; the exit code is etcdctl's. */
  static int run(Terminal terminal, String... args) {
    int end = runsSubprocess(args) ? Arrays.asList(args).indexOf("--") : -1;
    String[] own = end < 0 ? args : Arrays.copyOf(args, end);
    List<String> toRun = end < 0 ? List.of() : List.of(args).subList(end + 1, args.length);
    String unreadable = ArgumentEncoding.problem(terminal.environment(), List.of(own), toRun);
    if (unreadable != null) {
      terminal.printError("Error: " + unreadable);
      return UserError.BAD_ARGS;
    }
    try (BalsaCtl ctl = new BalsaCtl(terminal, toRun)) {
      Optional<FastCommandPath> line = FastCommandPath.of(terminal.environment(), own);
      Optional<CtlCommand> command = line.flatMap(FastCommandPath::command);
      if (command.isPresent()) {
        ctl.flags = line.get().flags();
        return ctl.run(command.get());
      }
      return Commands.execute(ctl, own);
    }
  }

  private int run(CtlCommand command) {
    try {
      return command.call(this);
    } catch (Exception failure) {
      return reportError(failure);
    }
  }

  /** Prints an error message and returns the exit code for it. */
  int reportError(Exception failure) {
    if (terminal.isOutputClosed()) {
      return UserError.OUTPUT_CLOSED;
    }
    terminal.printError(terminal.coloured(Terminal.Colour.BAD, "Error:") + " " + explain(failure));
    if (flags.debug()) {
      failure.printStackTrace(
          new PrintStream(terminal.errorStream(), true, StandardCharsets.UTF_8));
    }
    return exitCode(failure);
  }

  /** Whether this command treats what follows {@code --} as a command to run. */
  private static boolean runsSubprocess(String... args) {
    List<String> words = Arrays.asList(args);
    return words.contains("watch") || words.contains("lock");
  }

  private static int exitCode(Exception failure) {
    if (failure instanceof UserError error) {
      return error.exitCode();
    }
    return isFailedLogin(failure) ? UserError.BAD_CONNECTION : UserError.FAILED;
  }

  static boolean isFailedLogin(Exception failure) {
    return failure instanceof NotAllowedException
        && failure.getMessage().startsWith("etcdserver: authentication failed");
  }

  private static String explain(Exception failure) {
    if (isFailedLogin(failure) && failure.getCause() != null) {
      // The server's own message, as in etcdctl: scripts search for it.
      return Status.fromThrowable(failure.getCause()).getDescription();
    }
    return FailureText.of(failure);
  }

  GlobalFlags flags() {
    return flags;
  }

  Terminal terminal() {
    return terminal;
  }

  List<String> toRun() {
    return toRun;
  }

  /** The client for the servers in the flags; created and connected on first use. */
  BalsaClient client() {
    if (client == null) {
      client = flags.connect(flags.endpoints(), terminal);
    }
    return client;
  }

  /**
   * Asks a server directly, without creating a client, which takes a new JVM longer than the call
   * itself. Empty if there is no server or no answer: the caller then uses the client, which
   * retries and reports errors properly.
   */
  <Q, A> Optional<A> answer(MethodDescriptor<Q, A> method, Q request) {
    if (client != null || method.getType() != MethodDescriptor.MethodType.UNARY) {
      return Optional.empty();
    }
    List<String> servers = new ArrayList<>(flags.plainServers());
    Collections.shuffle(servers);
    try (OneCall call = OneCall.to(servers).orElse(null)) {
      return call == null ? Optional.empty() : call.call(method, request, flags.commandTimeout());
    } catch (OneCall.LateException late) {
      // The same message as the client's.
      throw new UserError(
          UserError.FAILED, "request timed out; the last attempt: " + late.getMessage());
    }
  }

  void print(CommandOutput answer) {
    answer.print(terminal, flags.format());
  }

  @Override
  public void close() {
    if (client != null) {
      client.close();
    }
  }
}
