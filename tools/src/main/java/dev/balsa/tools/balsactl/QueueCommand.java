package dev.balsa.tools.balsactl;

import com.google.gson.JsonArray;
import dev.balsa.client.recipes.DeadLetter;
import dev.balsa.client.recipes.QueueStatus;
import dev.balsa.client.recipes.WorkQueues;
import dev.balsa.tools.output.Table;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands {@code balsactl queue …}. */
@Command(name = "queue", description = "Shows and steers the work queues of Java applications.")
final class QueueCommand extends RecipeCommand {

  private static final String NAME =
      "The queue's name, after the client's namespace if it has one.";
  private static final String UID = "As balsactl queue dead-letters prints it.";
  private static final String ALL = "All dead letters of the queue, and no other task.";

  /** Keeps a response below the 4 MiB that gRPC allows by default. */
  private static final int PAGE = 500;

  @Command(
      name = "list",
      description =
          "Prints the queues that have tasks or workers. It reads all keys except those of tasks,"
              + " so give a prefix in a large store.")
  int list(
      @Parameters(paramLabel = "PREFIX", arity = "0..1", description = "Of the queues' names.")
          String prefix) {
    List<QueueStatus> all = checked(() -> queues().list(prefix == null ? "" : text(prefix)));
    Table table = QueueStatusView.table(all);
    JsonArray json = new JsonArray();
    all.forEach(each -> json.add(new QueueStatusView(each).json()));
    return print(
        CommandOutput.of(() -> json).simple(() -> octets(table.asciiLines())).table(() -> table));
  }

  @Command(name = "status", description = "Prints a queue's numbers of tasks, and its workers.")
  int status(@Parameters(paramLabel = "NAME", description = NAME) String name) {
    QueueStatusView view = new QueueStatusView(existing(text(name)));
    return print(CommandOutput.of(view::json).simple(() -> octets(view.lines())));
  }

  @Command(
      name = "dead-letters",
      description = "Prints the tasks that have used up their attempts, the oldest first.")
  int deadLetters(
      @Parameters(paramLabel = "NAME", description = NAME) String name,
      @Option(
              names = "--limit",
              paramLabel = "COUNT",
              defaultValue = "100",
              description = "Maximum number, or 0 for all (default: ${DEFAULT-VALUE}).")
          int limit,
      @Option(names = "--after", paramLabel = "UID", description = "Only those after this one.")
          String after) {
    if (limit < 0) {
      throw new UserError(UserError.BAD_ARGS, "--limit must not be negative");
    }
    Stream<DeadLetter> all = deadLettersAfter(existing(text(name)).name(), after);
    List<DeadLetter> found = checked(() -> (limit == 0 ? all : all.limit(limit + 1L)).toList());
    boolean hasMore = limit > 0 && found.size() > limit;
    DeadLettersView view = new DeadLettersView(hasMore ? found.subList(0, limit) : found);
    print(CommandOutput.of(view::json).simple(() -> octets(view.lines())).table(view::table));
    if (hasMore) {
      terminal().printError("There are more: continue with --after " + found.get(limit - 1).uid());
    }
    return 0;
  }

  @Command(
      name = "retry",
      description =
          "Adds dead letters to their queue again, with all their attempts, and at the end of"
              + " their groups.")
  int retry(
      @Parameters(index = "0", paramLabel = "NAME", description = NAME) String name,
      @Parameters(index = "1..*", arity = "0..*", paramLabel = "UID", description = UID)
          List<String> uids,
      @Option(names = "--all", description = ALL) boolean all) {
    return steer(
        text(name), orEmpty(uids), all, "Retried", (queue, uid) -> queues().retry(queue, uid));
  }

  @Command(
      name = "delete",
      description =
          "Deletes dead letters for good. A UID may also be that of a waiting task, such as one"
              + " that no worker can read.")
  int delete(
      @Parameters(index = "0", paramLabel = "NAME", description = NAME) String name,
      @Parameters(index = "1..*", arity = "0..*", paramLabel = "UID", description = UID)
          List<String> uids,
      @Option(names = "--all", description = ALL) boolean all) {
    return steer(
        text(name), orEmpty(uids), all, "Deleted", (queue, uid) -> queues().delete(queue, uid));
  }

  /** Goes on after a task that is refused, and fails in the end. */
  private int steer(
      String name, List<String> uids, boolean all, String verb, BiConsumer<String, String> action) {
    if (all != uids.isEmpty()) {
      throw new UserError(UserError.BAD_ARGS, "give either UIDs or --all");
    }
    CommandOutput.Format unused = ctl().flags().format(); // an unknown one must change nothing
    QueueStatus before = existing(name);
    Stream<String> chosen =
        all ? checked(() -> presentDeadLetters(name)) : uids.stream().map(RecipeCommand::text);
    long done = 0;
    int exitCode = 0;
    for (var each = chosen.iterator(); each.hasNext(); ) {
      String uid = each.next();
      try {
        action.accept(name, uid);
        done++;
      } catch (IllegalStateException | NoSuchElementException refusal) {
        terminal().printError("Error: " + refusal.getMessage());
        exitCode = UserError.FAILED;
      }
    }
    new QueueStatusView(before).warning().ifPresent(terminal()::printError);
    report(verb + " " + done + (done == 1 ? " task of " : " tasks of ") + name);
    return exitCode;
  }

  /** Ends at the last one of this moment, because failing tasks may keep adding more. */
  private Stream<String> presentDeadLetters(String name) {
    String last = deadLettersAfter(name, null).map(DeadLetter::uid).reduce("", (_, next) -> next);
    return deadLettersAfter(name, null)
        .map(DeadLetter::uid)
        .takeWhile(uid -> uid.compareTo(last) <= 0);
  }

  /** Reads each page when it is needed. */
  private Stream<DeadLetter> deadLettersAfter(String name, String uid) {
    return Stream.iterate(
            queues().deadLetters(name, uid, PAGE),
            page -> !page.isEmpty(),
            page -> queues().deadLetters(name, page.getLast().uid(), PAGE))
        .flatMap(List::stream);
  }

  private WorkQueues queues() {
    return WorkQueues.of(client());
  }

  private QueueStatus existing(String name) {
    String missing = "no queue " + name + " has tasks or workers; see balsactl queue list";
    return checked(() -> queues().status(name))
        .orElseThrow(() -> new UserError(UserError.FAILED, missing));
  }
}
