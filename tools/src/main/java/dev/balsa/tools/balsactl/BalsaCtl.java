package dev.balsa.tools.balsactl;

import dev.balsa.api.ClientError;
import dev.balsa.api.ServerError;
import dev.balsa.client.BalsaClient;
import dev.balsa.client.NotAllowedException;
import dev.balsa.client.UnavailableException;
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
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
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
      "1:The command failed.",
      "2:The login failed, or a lease could not be read or renewed.",
      "3:The input cannot be parsed.",
      "4:A flag's value or the output format is not supported.",
      "5:A watch or snapshot was cut off.",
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

  private static final String DEADLINE = "context deadline exceeded";

  @Mixin private GlobalFlags flags;

  private final Terminal terminal;
  private List<String> toRun;
  private BalsaClient client;
  private CurrentMember member;

  BalsaCtl(Terminal terminal) {
    this.terminal = terminal;
  }

  /** Runs the command and ends the process with its exit code. */
  @SuppressWarnings("SystemConsoleNull") // the default console is null without a terminal
  public static void main(String[] args) {
    LibraryMessages.configure();
    // Commands that keep running must find a restarted pod at its new address.
    System.getProperties().putIfAbsent("balsa.dns.bypassCache", "true");
    // The launcher passes this on: the JVM cannot tell which stream is a terminal.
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
            typed ? HiddenInput::read : null);
    CompletableFuture<Integer> exitCode = new CompletableFuture<>();
    Runtime.getRuntime()
        .addShutdownHook(new Thread(() -> onSignal(terminal, exitCode), "balsactl-interrupted"));
    try {
      exitCode.complete(run(terminal, RawArguments.of(args)));
    } finally {
      exitCode.complete(UserError.FAILED);
    }
    System.exit(exitCode.join());
  }

  /**
   * Handles Ctrl-C and SIGTERM. A command that waits for them releases what it holds, and ends with
   * its own exit code; any other ends at once, with the signal's.
   */
  private static void onSignal(Terminal terminal, CompletableFuture<Integer> exitCode) {
    if (!exitCode.isDone() && terminal.interrupted().getNumberOfDependents() > 0) {
      terminal.interrupted().complete(null);
      Runtime.getRuntime().halt(exitCode.join());
    }
  }

  /** Runs one command on a terminal; the exit code is etcdctl's. */
  static int run(Terminal terminal, String... args) {
    try (BalsaCtl ctl = new BalsaCtl(terminal)) {
      return ctl.run(args);
    }
  }

  private int run(String... args) {
    try {
      ArgumentEncoding.check(terminal.environment());
      Optional<FastCommandPath> line = FastCommandPath.of(terminal.environment(), args);
      Optional<CtlCommand> command = line.flatMap(FastCommandPath::command);
      if (command.isPresent()) {
        flags = line.get().flags();
        return command.get().call(this);
      }
      return Commands.execute(this, args);
    } catch (Exception failure) {
      return reportError(failure);
    }
  }

  /** Prints an error message and returns the exit code for it. */
  int reportError(Exception failure) {
    if (terminal.isOutputClosed()) {
      return UserError.OUTPUT_CLOSED;
    }
    terminal.printError(terminal.coloured(Terminal.Colour.BAD, "Error: " + explain(failure)));
    if (flags != null && flags.debug()) {
      failure.printStackTrace(
          new PrintStream(terminal.errorStream(), true, StandardCharsets.UTF_8));
    }
    return exitCode(failure);
  }

  private int exitCode(Exception failure) {
    if (failure instanceof UserError error) {
      return error.exitCode();
    }
    boolean noServerForLogin =
        failure instanceof UnavailableException
            && ClientError.UNREACHABLE.isIn(failure.getMessage())
            && flags.hasUser();
    return isFailedLogin(failure) || noServerForLogin ? UserError.BAD_CONNECTION : UserError.FAILED;
  }

  static boolean isFailedLogin(Exception failure) {
    return failure instanceof NotAllowedException && ServerError.AUTH_FAILED.is(failure);
  }

  /** One line about a failure, with the words of etcdctl that scripts search for. */
  static String explain(Exception failure) {
    if (isFailedLogin(failure) && failure.getCause() != null) {
      return Status.fromThrowable(failure.getCause()).getDescription();
    }
    String text = FailureText.of(failure);
    boolean late = ClientError.TIMED_OUT.isIn(text) && !text.contains(DEADLINE);
    return late ? text + " (" + DEADLINE + ")" : text;
  }

  GlobalFlags flags() {
    return flags;
  }

  Terminal terminal() {
    return terminal;
  }

  /** Sets what follows {@code --} in the command {@code watch}; null if there is no {@code --}. */
  void runForEachChange(List<String> command) {
    toRun = command;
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

  /** The member for requests whose answers differ among the members. */
  CurrentMember member() {
    if (member == null) {
      member = new CurrentMember(client(), flags.commandTimeout());
    }
    return member;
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
    answer.print(terminal, flags.format(), flags.hex());
  }

  @Override
  public void close() {
    if (client != null) {
      client.close();
    }
  }
}
