package dev.balsa.tools.balsactl;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Reads the changes of selected keys from a Balsa server, newest first. */
record ChangeReader(BalsaCtl ctl, KeySelection selection) {

  /** The page size where the client filters, and most changes may not match. */
  private static final int FILTERED_PAGE = 500;

  private static final String INCOMPLETE = "incomplete_revision";

  /**
   * Reads the newest changes between two revisions, in the server's format.
   *
   * @param before exclusive; 0 for no bound
   * @param after exclusive
   * @param limit approximate, because a revision is never split
   */
  JsonObject read(long before, long after, int limit) {
    boolean isPlain = selection.patterns().isEmpty() && selection.ranges().size() == 1;
    List<JsonObject> found = new ArrayList<>();
    JsonObject page = null;
    long next = 0;
    for (Ranges range : selection.ranges()) {
      int start = found.size();
      long position = before;
      do {
        page =
            page(
                range,
                position,
                selection.patterns().isEmpty() ? limit - (found.size() - start) : FILTERED_PAGE);
        collect(page, after, found);
        if (page.has(INCOMPLETE) && page.get(INCOMPLETE).getAsLong() > after) {
          ctl.terminal()
              .printError(
                  "revision %s has more changes than the server lists at once; select fewer keys,"
                          .formatted(page.get(INCOMPLETE).getAsString())
                      + " or use balsactl diff");
        }
        position = page.has("next") ? page.get("next").getAsLong() : 0;
      } while (position > after + 1 && found.size() - start < Math.max(1, limit));
      next = Math.max(next, position);
    }
    found.sort(Comparator.comparingLong(ChangeReader::revision).reversed());
    JsonArray changes = new JsonArray();
    long last = 0;
    for (JsonObject change : found) {
      if (!isPlain && changes.size() >= Math.max(1, limit) && revision(change) != last) {
        next = last;
        break;
      }
      last = revision(change);
      changes.add(change);
    }
    page.add("changes", changes);
    page.remove("next");
    if (next > after + 1) {
      page.addProperty("next", Long.toString(next));
    }
    return page;
  }

  private void collect(JsonObject page, long after, List<JsonObject> found) {
    for (JsonElement each : page.getAsJsonArray("changes")) {
      JsonObject change = each.getAsJsonObject();
      if (revision(change) > after
          && selection.matches(HistoryCommand.bytes(change.getAsJsonObject("kv"), "key"))) {
        found.add(change);
      }
    }
  }

  private JsonObject page(Ranges range, long before, int limit) {
    JsonObject request = new JsonObject();
    request.addProperty("key", HistoryCommand.base64(range.key()));
    request.addProperty("range_end", HistoryCommand.base64(range.end()));
    request.addProperty("limit", limit);
    request.addProperty("before", before);
    request.addProperty("preview", Integer.MAX_VALUE);
    return new JsonCalls(ctl).post("changes", request);
  }

  static long revision(JsonObject change) {
    return change.getAsJsonObject("kv").get("mod_revision").getAsLong();
  }
}
