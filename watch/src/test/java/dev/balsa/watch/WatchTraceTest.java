package dev.balsa.watch;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.watch.NaiveHistory.Write;
import dev.balsa.watch.WatchRequest.Filter;
import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/**
 * Replays the traces in {@code src/test/resources/traces}: every command must cause exactly the
 * messages that the file lists below it. With {@code -Dbalsa.watch.traces=rewrite} the test writes
 * the messages into the files instead; review the difference before you commit it.
 *
 * <pre>{@code
 * > put b 8
 *   events 1 @8 [put b=8 @8]
 * }</pre>
 *
 * <p>A line with {@code >} is a command, the indented lines below it are the messages, each with
 * its kind, the watcher's id and the revision in the header. A store begins at revision 1.
 *
 * <table>
 *   <caption>Commands</caption>
 *   <tr><th>command <th>effect
 *   <tr><td>{@code hub}, {@code hub small}, {@code hub recentBytes=0} <td>starts again with an
 *       empty store, and the default limits, small ones or others ({@code WatchConfig})
 *   <tr><td>{@code stream slow} <td>opens another stream, or returns to it; its messages have its
 *       name
 *   <tr><td>{@code put a 1 b 2}, {@code puts a 7}, {@code delete a} <td>writes one revision, seven
 *       (the values 1 to 7), a deletion
 *   <tr><td>{@code put-unpublished a 1} <td>writes a revision that the hub does not learn of, as in
 *       a snapshot; then {@code restored}
 *   <tr><td>{@code create a}, {@code create a..c}, {@code create ..} <td>watches a key, an
 *       interval, all keys; options: {@code from 5}, {@code id 3}, {@code progress}, {@code
 *       prev-kv}, {@code fragment}, {@code no-put}, {@code no-delete}, {@code denied}
 *   <tr><td>{@code cancel 0}, {@code progress}, {@code close} <td>cancels a watcher; requests
 *       progress; closes the stream
 *   <tr><td>{@code room 2}, {@code ready} <td>the transport takes only two more messages; it has
 *       room again
 *   <tr><td>{@code work}, {@code settle} <td>does one step of the pending work, or all of it
 *   <tr><td>{@code tick 1100} <td>the time in milliseconds
 *   <tr><td>{@code compact 5} <td>compacts the history
 *   <tr><td>{@code status} <td>shows the number of watchers, of slow ones, and how often the
 *       history was read
 *   <tr><td>{@code buffer} <td>shows how many messages of the stream wait for a flush, and how
 *       often it was flushed
 * </table>
 */
class WatchTraceTest {

  private static final Path TRACES = Path.of("src/test/resources/traces");
  private static final boolean REWRITE = "rewrite".equals(System.getProperty("balsa.watch.traces"));

  /** A stream, and the number of its messages that were reported. */
  private static final class Client {
    final RecordingSink sink = new RecordingSink();
    final WatchStream stream;
    int reported;

    Client(WatchHub hub) {
      stream = hub.open(sink);
    }
  }

  private final Map<String, Client> clients = new LinkedHashMap<>();
  private HubFixture fixture;
  private Client client;

  @TestFactory
  Stream<DynamicTest> everyCommandCausesTheMessagesOfItsTrace() throws IOException {
    try (Stream<Path> files = Files.list(TRACES)) {
      return files.filter(file -> file.toString().endsWith(".txt")).sorted().toList().stream()
          .map(file -> DynamicTest.dynamicTest(file.getFileName().toString(), () -> replay(file)));
    }
  }

  private void replay(Path file) throws Exception {
    List<String> lines = Files.readAllLines(file);
    List<String> actual = new ArrayList<>();
    for (int i = 0; i < lines.size(); ) {
      String line = lines.get(i++);
      int listed = i;
      while (i < lines.size() && lines.get(i).startsWith("  ")) {
        i++;
      }
      actual.add(line);
      if (line.startsWith("> ")) {
        List<String> messages = execute(List.of(line.substring(2).split(" ")));
        actual.addAll(messages);
        if (!REWRITE) {
          assertEquals(
              String.join("\n", lines.subList(listed, i)),
              String.join("\n", messages),
              file + ":" + listed + ": " + line);
        }
      }
    }
    if (REWRITE) {
      Files.write(file, actual);
    }
  }

  /** Executes one command and returns the lines that it causes. */
  private List<String> execute(List<String> words) throws Exception {
    List<String> arguments = words.subList(1, words.size());
    List<String> lines = new ArrayList<>();
    boolean accepted = true;
    switch (words.get(0)) {
      case "hub" -> {
        clients.clear();
        fixture = new HubFixture(config(arguments));
        switchTo("");
      }
      case "stream" -> switchTo(arguments.isEmpty() ? "" : arguments.get(0));
      case "put" -> fixture.write(writes(arguments));
      case "puts" -> fixture.putMany(arguments.get(0), Integer.parseInt(arguments.get(1)));
      case "delete" -> fixture.write(new Write(arguments.get(0), null));
      case "put-unpublished" -> fixture.history.apply(writes(arguments));
      case "compact" -> fixture.history.compact(number(arguments));
      case "restored" -> fixture.hub.restored();
      case "create" -> accepted = client.stream.create(request(arguments));
      case "cancel" -> accepted = client.stream.cancel(number(arguments));
      case "progress" -> client.stream.requestProgress();
      case "close" -> client.stream.close();
      case "room" -> client.sink.room((int) number(arguments));
      case "ready" -> client.stream.onReady();
      case "work" -> fixture.hub.doWork();
      case "settle" -> fixture.settle();
      case "tick" -> {
        fixture.hub.tick(number(arguments));
        fixture.settle();
      }
      case "status" -> {
        WatchStats stats = fixture.hub.stats();
        lines.add(
            "  watchers %d, slow %d, pending events %d, reads of the history %d"
                .formatted(
                    stats.watchers(),
                    stats.slowWatchers(),
                    stats.pendingEvents(),
                    fixture.history.reads));
      }
      case "buffer" ->
          lines.add(
              "  buffered messages %d, flushes %d"
                  .formatted(client.sink.unflushed(), client.sink.flushes()));
      default -> throw new IllegalArgumentException("unknown command: " + words);
    }
    clients.forEach(
        (name, each) -> {
          List<String> log = each.sink.log();
          log.subList(each.reported, log.size())
              .forEach(message -> lines.add("  " + name + message));
          each.reported = log.size();
        });
    if (!accepted) {
      lines.add("  not accepted");
    }
    return lines;
  }

  private void switchTo(String name) {
    client =
        clients.computeIfAbsent(
            name.isEmpty() ? "" : name + ": ", unknown -> new Client(fixture.hub));
  }

  private static long number(List<String> arguments) {
    return Long.parseLong(arguments.get(0));
  }

  /** The defaults, or the small limits, with changed components: {@code small recentBytes=0}. */
  private static WatchConfig config(List<String> words) throws ReflectiveOperationException {
    WatchConfig base = words.contains("small") ? HubFixture.SMALL : WatchConfig.DEFAULT;
    RecordComponent[] components = WatchConfig.class.getRecordComponents();
    Class<?>[] types = new Class<?>[components.length];
    Object[] values = new Object[components.length];
    for (int i = 0; i < components.length; i++) {
      types[i] = components[i].getType();
      values[i] = components[i].getAccessor().invoke(base);
      for (String word : words) {
        if (word.startsWith(components[i].getName() + "=")) {
          long value = Long.parseLong(word.substring(word.indexOf('=') + 1));
          values[i] = types[i] == int.class ? (Object) (int) value : (Object) value;
        }
      }
    }
    return WatchConfig.class.getConstructor(types).newInstance(values);
  }

  private static Write[] writes(List<String> words) {
    Write[] writes = new Write[words.size() / 2];
    for (int i = 0; i < writes.length; i++) {
      writes[i] = new Write(words.get(2 * i), words.get(2 * i + 1));
    }
    return writes;
  }

  private static WatchRequest request(List<String> words) {
    String[] ends = words.get(0).split("\\.\\.", -1);
    String end = ends.length == 1 ? "" : ends[1].isEmpty() ? "\0" : ends[1];
    Set<Filter> filters = EnumSet.noneOf(Filter.class);
    if (words.contains("no-put")) {
      filters.add(Filter.NO_PUT);
    }
    if (words.contains("no-delete")) {
      filters.add(Filter.NO_DELETE);
    }
    return new WatchRequest(
        ends[0].getBytes(UTF_8),
        end.getBytes(UTF_8),
        after("from", words),
        words.contains("progress"),
        filters,
        words.contains("prev-kv"),
        after("id", words),
        words.contains("fragment"),
        words.contains("denied") ? "permission denied" : null);
  }

  private static long after(String word, List<String> words) {
    int at = words.indexOf(word);
    return at < 0 ? 0 : Long.parseLong(words.get(at + 1));
  }
}
