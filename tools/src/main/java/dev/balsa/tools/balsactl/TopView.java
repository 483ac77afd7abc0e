package dev.balsa.tools.balsactl;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Formats the members' answers for {@code balsactl top}. */
record TopView(int limit, String sort) {

  private static final List<String> METRICS =
      List.of("requests_per_second", "bytes_per_second", "cpu_percent");
  private static final List<String> UNITS = List.of("B", "KB", "MB", "GB", "TB");

  /** A list in the answer: its JSON name, the field with the entries' names, and the heading. */
  private record Part(String list, String field, String heading) {}

  private static final List<Part> PARTS =
      List.of(
          new Part("prefixes", "prefix", "PREFIX"),
          new Part("keys", "key", "KEY"),
          new Part("users", "user", "USER"),
          new Part("clients", "client", "CLIENT"),
          new Part("methods", "method", "METHOD"));

  private String metric() {
    return sort.equals("cpu") ? "cpu_percent" : sort + "_per_second";
  }

  JsonObject merged(JsonArray responses) {
    JsonObject all = new JsonObject();
    all.addProperty("members", responses.size());
    double seconds = 0;
    for (JsonElement each : responses) {
      seconds = Math.max(seconds, each.getAsJsonObject().get("seconds").getAsDouble());
    }
    all.addProperty("seconds", seconds);
    METRICS.forEach(metric -> all.addProperty(metric, sum(responses, metric)));
    for (Part part : PARTS) {
      all.add(part.list(), summed(responses, part.list(), part.field(), METRICS, metric()));
    }
    all.addProperty("watchers", (long) sum(responses, "watchers"));
    all.add(
        "watched_prefixes",
        summed(responses, "watched_prefixes", "prefix", List.of("watchers"), "watchers"));
    List<JsonObject> streams = rows(responses, "watch_streams");
    streams.sort(descending("revisions_behind"));
    all.add("watch_streams", first(streams));
    all.add("expiring_leases", first(rows(responses, "expiring_leases")));
    return all;
  }

  private static double sum(JsonArray responses, String metric) {
    double sum = 0;
    for (JsonElement each : responses) {
      sum += each.getAsJsonObject().get(metric).getAsDouble();
    }
    return sum;
  }

  private static List<JsonObject> rows(JsonArray responses, String list) {
    List<JsonObject> rows = new ArrayList<>();
    for (JsonElement response : responses) {
      JsonElement some = response.getAsJsonObject().get(list);
      if (some != null && some.isJsonArray()) {
        some.getAsJsonArray().forEach(row -> rows.add(row.getAsJsonObject()));
      }
    }
    return rows;
  }

  private JsonArray summed(
      JsonArray responses, String list, String field, List<String> metrics, String order) {
    Map<String, JsonObject> byName = new LinkedHashMap<>();
    for (JsonObject row : rows(responses, list)) {
      JsonObject before = byName.putIfAbsent(row.get(field).getAsString(), row);
      if (before != null) {
        for (String metric : metrics) {
          before.addProperty(
              metric, before.get(metric).getAsDouble() + row.get(metric).getAsDouble());
        }
      }
    }
    List<JsonObject> sums = new ArrayList<>(byName.values());
    sums.sort(descending(order));
    return first(sums);
  }

  private static Comparator<JsonObject> descending(String metric) {
    return Comparator.comparingDouble((JsonObject row) -> row.get(metric).getAsDouble()).reversed();
  }

  private JsonArray first(List<JsonObject> rows) {
    JsonArray first = new JsonArray();
    rows.subList(0, Math.min(limit, rows.size())).forEach(first::add);
    return first;
  }

  /** Lines of octets. */
  List<String> lines(JsonObject response) {
    List<String> lines = new ArrayList<>();
    lines.add(
        String.format(
            Locale.ROOT,
            "the last %.0f s%s",
            Math.max(1, response.get("seconds").getAsDouble()),
            response.has("members")
                ? " of " + response.get("members").getAsInt() + " members"
                : ""));
    lines.add(String.format(Locale.ROOT, "%10s %10s %7s", "requests/s", "bytes/s", "CPU %"));
    lines.add(metrics(response) + "  in all");
    for (Part part : PARTS) {
      JsonArray rows = response.getAsJsonArray(part.list());
      if (!rows.isEmpty()) {
        lines.add(String.format(Locale.ROOT, "%29s  %s", "", part.heading()));
      }
      for (JsonElement each : rows) {
        JsonObject row = each.getAsJsonObject();
        lines.add(metrics(row) + "  " + name(row, part.field()));
      }
    }
    watchers(response, lines);
    leases(response, lines);
    return lines;
  }

  private static String metrics(JsonObject row) {
    return String.format(
        Locale.ROOT,
        "%10s %10s %7.1f",
        number(row.get("requests_per_second").getAsDouble()),
        bytes(row.get("bytes_per_second").getAsDouble()),
        row.get("cpu_percent").getAsDouble());
  }

  private static String number(double value) {
    return String.format(Locale.ROOT, value < 10 ? "%.1f" : "%,.0f", value);
  }

  private static String bytes(double value) {
    double rest = value;
    int unit = 0;
    while (rest >= 1_000 && unit < UNITS.size() - 1) {
      rest /= 1_000;
      unit++;
    }
    return number(rest) + " " + UNITS.get(unit);
  }

  private static String name(JsonObject row, String field) {
    if (field.equals("prefix") || field.equals("key")) {
      ByteString bytes = HistoryCommand.bytes(row, field);
      return field.equals("prefix") && bytes.isEmpty() ? "(all keys)" : RawBytes.name(bytes);
    }
    return RawBytes.name(row.get(field).getAsString());
  }

  private static void watchers(JsonObject response, List<String> lines) {
    long watchers = response.get("watchers").getAsLong();
    if (watchers == 0) {
      return;
    }
    lines.add(count(watchers, "watcher"));
    for (JsonElement each : response.getAsJsonArray("watched_prefixes")) {
      JsonObject row = each.getAsJsonObject();
      lines.add(
          String.format(Locale.ROOT, "%,10d  ", row.get("watchers").getAsLong())
              + name(row, "prefix"));
    }
    for (JsonElement each : response.getAsJsonArray("watch_streams")) {
      JsonObject row = each.getAsJsonObject();
      long behind = row.get("revisions_behind").getAsLong();
      if (behind > 0) {
        lines.add(
            String.format(
                "%s is %s behind with %s",
                name(row, "client"),
                count(behind, "revision"),
                count(row.get("watchers").getAsLong(), "watcher")));
      }
    }
  }

  private static void leases(JsonObject response, List<String> lines) {
    JsonElement expiring = response.get("expiring_leases");
    if (expiring == null || !expiring.isJsonArray()) {
      lines.add("only the leader knows which leases are about to expire: use --cluster");
      return;
    }
    for (JsonElement each : expiring.getAsJsonArray()) {
      JsonObject row = each.getAsJsonObject();
      lines.add(
          String.format(
              "%s will expire in %s s unless renewed",
              count(row.get("leases").getAsLong(), "lease"), row.get("in_seconds").getAsLong()));
    }
  }

  private static String count(long number, String noun) {
    return String.format(Locale.ROOT, "%,d %s%s", number, noun, number == 1 ? "" : "s");
  }
}
