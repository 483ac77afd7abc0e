package dev.balsa.tools.output;

import dev.balsa.server.config.RawArguments;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.UnmatchedArgumentException;

/** Common behaviour of all tools: help, argument errors and exit codes. */
public final class Program {

  private Program() {}

  /**
   * Adds {@code --help} to a command and its subcommands, as wide as the terminal and with the
   * options in source order.
   */
  public static CommandLine withHelp(CommandLine command) {
    OptionSpec help =
        OptionSpec.builder("-h", "--help")
            .usageHelp(true)
            .scopeType(ScopeType.INHERIT)
            .description("Show this help.")
            .build();
    command.getCommandSpec().addOption(help);
    configureHelp(command);
    // Disabled because users of etcd's tools would not expect @file to be replaced by the file's
    // content.
    command.setExpandAtFiles(false);
    return command.setParameterExceptionHandler((error, arguments) -> reportUsageError(error));
  }

  /** Prints what is wrong with the arguments; returns the exit code. */
  public static int reportUsageError(ParameterException error) {
    CommandLine command = error.getCommandLine();
    PrintWriter err = command.getErr();
    err.println(FailureText.plain(error.getMessage()));
    if (error instanceof UnmatchedArgumentException unknown
        && !unknown.getSuggestions().isEmpty()) {
      err.println("Did you mean " + String.join(" or ", unknown.getSuggestions()) + "?");
    }
    err.println("Run '" + command.getCommandSpec().qualifiedName() + " --help'.");
    err.flush();
    return command.getCommandSpec().exitCodeOnInvalidInput();
  }

  private static void configureHelp(CommandLine command) {
    CommandSpec spec = command.getCommandSpec();
    if (!(spec.userObject() instanceof Method)) {
      String[] description = spec.usageMessage().description();
      spec.usageMessage()
          .sortOptions(false)
          .autoWidth(true)
          .description(Stream.concat(Stream.of(description), Stream.of("")).toArray(String[]::new));
    }
    // A command may have aliases.
    new HashSet<>(command.getSubcommands().values()).forEach(Program::configureHelp);
  }

  /** A command whose work is a change of files: it has not failed if only its report is lost. */
  public interface Action {}

  /**
   * Runs a command with UTF-8 output; returns its exit code.
   *
   * @param failed the exit code if the output cannot be written
   */
  public static int run(CommandLine command, int failed, String... arguments) {
    LibraryMessages.configure();
    return run(command, new FileOutputStream(FileDescriptor.out), failed, arguments);
  }

  /** Like {@link #run(CommandLine, int, String...)}, with another output. */
  public static int run(CommandLine command, OutputStream output, int failed, String... arguments) {
    WatchedOutput watched = new WatchedOutput(output);
    PrintWriter out = new PrintWriter(watched, false, StandardCharsets.UTF_8);
    int exitCode = execute(command.setOut(out), arguments);
    out.flush();
    if (watched.failure == null || FailureText.isClosedPipe(watched.failure)) {
      return exitCode;
    }
    command
        .getErr()
        .println(command.getCommandName() + ": " + FailureText.lostOutput(watched.failure));
    command.getErr().flush();
    List<CommandLine> path = command.getParseResult().asCommandLineList();
    return exitCode != 0 || path.get(path.size() - 1).getCommand() instanceof Action
        ? exitCode
        : failed;
  }

  /** Keeps the reason of a failure, which a PrintWriter drops. */
  private static final class WatchedOutput extends OutputStream {

    private final OutputStream out;
    private IOException failure;

    private WatchedOutput(OutputStream out) {
      this.out = out;
    }

    @Override
    public void write(int octet) throws IOException {
      write(new byte[] {(byte) octet}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int from, int length) throws IOException {
      try {
        out.write(bytes, from, length);
      } catch (IOException e) {
        failure = e;
        throw e;
      }
    }
  }

  /**
   * Runs a command whose arguments are text; returns its exit code. Invalid UTF-8 is refused,
   * because the JVM would decode different names to the same one.
   */
  public static int execute(CommandLine command, String... arguments) {
    String[] typed = RawArguments.of(arguments);
    for (int i = 0; i < typed.length; i++) {
      if (!RawArguments.isText(typed[i])) {
        return reportUsageError(
            new ParameterException(command, "argument " + (i + 1) + " is not UTF-8"));
      }
    }
    return command.execute(typed);
  }
}
