package dev.balsa.tools.balsactl;

import static dev.balsa.tools.balsactl.JobStatusView.NONE;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import dev.balsa.client.recipes.DeadLetter;
import dev.balsa.tools.output.ControlCharacters;
import dev.balsa.tools.output.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Dead letters of a work queue, for people and as JSON. */
record DeadLettersView(List<DeadLetter> letters) {

  /** Not a table, because an error may be wider than the screen. */
  List<String> lines() {
    List<String> lines = new ArrayList<>();
    for (DeadLetter each : letters) {
      if (!lines.isEmpty()) {
        lines.add("");
      }
      lines.add("UID:       " + each.uid());
      each.id().ifPresent(id -> lines.add("ID:        " + id));
      each.group().ifPresent(group -> lines.add("Group:     " + group));
      lines.add(
          "Failed:    " + time(each) + " on " + each.instance() + ", attempt " + each.attempts());
      lines.add("Error:     " + each.error());
      lines.add("Value key: " + each.valueKey());
    }
    lines.replaceAll(ControlCharacters::escape);
    return lines;
  }

  Table table() {
    return new Table(
        List.of("UID", "ID", "GROUP", "FAILED", "INSTANCE", "ATTEMPTS", "ERROR"),
        letters.stream().map(DeadLettersView::row).toList());
  }

  private static List<String> row(DeadLetter letter) {
    return List.of(
        letter.uid(),
        letter.id().orElse(NONE),
        letter.group().orElse(NONE),
        time(letter),
        letter.instance(),
        Integer.toString(letter.attempts()),
        letter.error());
  }

  private static String time(DeadLetter letter) {
    return JobStatusView.time(Optional.of(letter.failedAt()));
  }

  JsonArray json() {
    JsonArray all = new JsonArray();
    for (DeadLetter each : letters) {
      JsonObject json = new JsonObject();
      json.addProperty("uid", each.uid());
      each.id().ifPresent(id -> json.addProperty("id", id));
      each.group().ifPresent(group -> json.addProperty("group", group));
      json.addProperty("failed_at", each.failedAt().toString());
      json.addProperty("instance", each.instance());
      json.addProperty("attempts", each.attempts());
      json.addProperty("error", each.error());
      json.addProperty("value_key", each.valueKey());
      all.add(json);
    }
    return all;
  }
}
