package dev.balsa.jepsen.sweep;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds what a stopped member has left in this JVM. A file lock needs a descriptor. */
final class Leaks {

  /** The pools of the JVM and of libraries, which the first thread that needs them starts. */
  private static final Pattern SHARED =
      Pattern.compile(
          "(grpc-default|grpc-timer|grpc-shared|globalEventExecutor|ForkJoinPool|CompletableFutureDelay).*");

  private static final int INODE_COLUMN = 9;

  private Leaks() {}

  static List<String> threadsOf(MemberThreads threads) {
    return threads.alive().stream()
        .map(Thread::getName)
        .filter(name -> !SHARED.matcher(name).matches())
        .sorted()
        .toList();
  }

  /** Returns the open files. */
  static List<String> filesIn(Path directory) {
    return descriptors().stream()
        .map(Descriptor::target)
        .filter(file -> file.startsWith(directory))
        .map(Path::toString)
        .sorted()
        .toList();
  }

  /** Returns the sockets of this JVM, and the descriptors of its event loops. */
  static List<String> sockets() {
    return descriptors().stream()
        .filter(each -> each.target().toString().matches("(socket|anon_inode):.*"))
        .map(each -> each.target() + " " + each.number())
        .toList();
  }

  /** Adds the addresses and the state of one of the {@link #sockets}, if the system lists it. */
  static String describe(String socket) {
    String inode = socket.replaceAll(".*\\[(\\d+)].*", "$1");
    for (String table : List.of("/proc/self/net/tcp", "/proc/self/net/tcp6")) {
      try {
        for (String line : Files.readAllLines(Path.of(table))) {
          List<String> columns = List.of(line.trim().split(" +", -1));
          if (columns.get(INODE_COLUMN).equals(inode)) {
            return socket + " (local, remote, state: " + columns.subList(1, 4) + ")";
          }
        }
      } catch (IOException e) {
        return socket + " (" + e + ")";
      }
    }
    return socket + " (not connected)";
  }

  private record Descriptor(Path number, Path target) {}

  private static List<Descriptor> descriptors() {
    try (Stream<Path> links = Files.list(Path.of("/proc/self/fd"))) {
      return links.flatMap(Leaks::follow).toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Stream<Descriptor> follow(Path link) {
    try {
      return Stream.of(new Descriptor(link.getFileName(), Files.readSymbolicLink(link)));
    } catch (IOException closedMeanwhile) {
      return Stream.empty();
    }
  }
}
