package dev.balsa.jepsen.requests;

import com.google.protobuf.ByteString;
import dev.balsa.jepsen.requests.Connection.User;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * A command line of {@code balsactl} or {@code balsautl}.
 *
 * @param name the program and its command, as the manual lists them
 */
record Command(String name, List<String> arguments, String input) implements Request {

  static Command ctl(String command, Object... arguments) {
    return new Command("balsactl " + command, texts(arguments), "");
  }

  static Command utl(String command, Object... arguments) {
    return new Command("balsautl " + command, texts(arguments), "");
  }

  private static List<String> texts(Object... arguments) {
    return Stream.of(arguments)
        .map(each -> each instanceof ByteString key ? key.toStringUtf8() : each.toString())
        .toList();
  }

  Command plus(Object... more) {
    return new Command(
        name, Stream.concat(arguments.stream(), texts(more).stream()).toList(), input);
  }

  Command reading(String text) {
    return new Command(name, arguments, text);
  }

  @Override
  public Stream<String> names() {
    return Stream.of(name);
  }

  /**
   * Starts the command.
   *
   * @param member where {@code balsactl} connects to
   */
  Process start(Members members, Connection member) throws IOException {
    List<String> line = new ArrayList<>(List.of(name.split(" ")));
    if (line.get(0).equals("balsactl")) {
      line.addAll(1, connectionFlags(members, member));
    }
    line.set(0, members.setup().checkout().resolve("tools/bin").resolve(line.get(0)).toString());
    line.addAll(arguments);
    ProcessBuilder builder =
        new ProcessBuilder(line)
            .redirectInput(Files.writeString(members.scratch("input"), input).toFile())
            .redirectOutput(members.scratch("output").toFile())
            .redirectError(members.scratch("errors").toFile());
    builder.environment().keySet().removeIf(variable -> variable.startsWith("ETCDCTL_"));
    return builder.start();
  }

  private static List<String> connectionFlags(Members members, Connection member) {
    List<String> flags =
        new ArrayList<>(
            List.of("--endpoints=" + member.url(), "--command-timeout=5m", "--dial-timeout=1m"));
    members.tls().ifPresent(files -> flags.addAll(files.clientFlags()));
    if (members.setup().has(Setup.Feature.USERS)) {
      flags.add("--user=root:" + User.PASSWORD);
    }
    return flags;
  }

  /**
   * Runs the command, which must succeed or name one of these reasons.
   *
   * @return the file with its output, until the next command
   */
  Path run(Members members, Connection member, String... reasons)
      throws IOException, InterruptedException {
    Process process = start(members, member);
    try {
      if (process.waitFor() != 0) {
        String errors = errors(members);
        String all = errors + beginningOf(members.scratch("output"));
        if (Stream.of("timed out", "leader changed", "no leader", "outcome is unknown")
            .anyMatch(errors::contains)) {
          throw new Unanswered(name + ": " + errors);
        }
        Violation.require(Stream.of(reasons).anyMatch(all::contains), "%s fails: %s", this, all);
      }
      return members.scratch("output");
    } finally {
      process.destroyForcibly();
    }
  }

  static String errors(Members members) throws IOException {
    return beginningOf(members.scratch("errors"));
  }

  static String beginningOf(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return new String(in.readNBytes(2_000), StandardCharsets.UTF_8).strip();
    }
  }

  @Override
  public String toString() {
    return Messages.brief(name + " " + String.join(" ", arguments));
  }
}
