package dev.balsa.tools.balsactl;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import dev.balsa.client.recipes.QueueStatus;
import dev.balsa.tools.output.ControlCharacters;
import dev.balsa.tools.output.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The status of a work queue, for people and as JSON. */
record QueueStatusView(QueueStatus queue) {

  static Table table(List<QueueStatus> queues) {
    return new Table(
        List.of("NAME", "BACKLOG", "OLDEST DUE", "DELAYED", "RUNNING", "DEAD LETTERS", "WORKERS"),
        queues.stream().map(each -> new QueueStatusView(each).row()).toList());
  }

  private List<String> row() {
    return List.of(
        queue.name(),
        Long.toString(queue.backlog()),
        JobStatusView.duration(queue.oldestDueAge()),
        Long.toString(queue.delayed()),
        Long.toString(queue.running()),
        Long.toString(queue.deadLetters()),
        Integer.toString(queue.workers().size()));
  }

  List<String> lines() {
    List<String> workers = queue.workers();
    List<String> lines = new ArrayList<>();
    lines.add("Queue:        " + queue.name());
    lines.add("Backlog:      " + queue.backlog());
    lines.add("Oldest due:   " + JobStatusView.duration(queue.oldestDueAge()));
    lines.add("Delayed:      " + queue.delayed());
    lines.add("Running:      " + queue.running());
    lines.add("Dead letters: " + queue.deadLetters());
    lines.add(
        "Workers:      " + (workers.isEmpty() ? JobStatusView.NONE : String.join(", ", workers)));
    warning().ifPresent(text -> lines.add("Notice:       " + text));
    if (queue.unreadable().isPresent()) {
      lines.add("Unreadable:   " + queue.unreadable().get());
      lines.add("A worker logs why it cannot read that task; to give up, balsactl queue delete.");
    }
    if (queue.deadLetters() > 0) {
      lines.add("For the errors of the dead letters, use balsactl queue dead-letters.");
    }
    lines.replaceAll(ControlCharacters::escape);
    return lines;
  }

  /** Says why a task may not start. */
  Optional<String> warning() {
    return queue.workers().isEmpty()
        ? Optional.of("This queue has no live worker; tasks wait until it has one.")
        : Optional.empty();
  }

  JsonObject json() {
    JsonObject json = new JsonObject();
    json.addProperty("name", queue.name());
    json.addProperty("backlog", queue.backlog());
    json.addProperty("oldest_due_age_seconds", queue.oldestDueAge().toSeconds());
    json.addProperty("delayed", queue.delayed());
    json.addProperty("running", queue.running());
    json.addProperty("dead_letters", queue.deadLetters());
    queue.unreadable().ifPresent(uid -> json.addProperty("unreadable", uid));
    JsonArray workers = new JsonArray();
    queue.workers().forEach(workers::add);
    json.add("workers", workers);
    return json;
  }
}
