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

  private static final List<String> FIGURES =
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

  private String figure() {
    return sort.equals("cpu") ? "cpu_percent" : sort + "_per_second";
  }

  JsonObject merged(JsonArray answers) {
    JsonObject all = new JsonObject();
    all.addProperty("members", answers.size());
    double seconds = 0;
    for (JsonElement each : answers) {
      seconds = Math.max(seconds, each.getAsJsonObject().get("seconds").getAsDouble());
    }
    all.addProperty("seconds", seconds);
    FIGURES.forEach(figure -> all.addProperty(figure, sum(answers, figure)));
    for (Part part : PARTS) {
      all.add(part.list(), summed(answers, part.list(), part.field(), FIGURES, figure()));
    }
    all.addProperty("watchers", (long) sum(answers, "watchers"));
    all.add(
        "watched_prefixes",
        summed(answers, "watched_prefixes", "prefix", List.of("watchers"), "watchers"));
    List<JsonObject> streams = rows(answers, "watch_streams");
    streams.sort(descending("revisions_behind"));
    all.add("watch_streams", first(streams));
    all.add("expiring_leases", first(rows(answers, "expiring_leases")));
    return all;
  }

  private static double sum(JsonArray answers, String figure) {
    double sum = 0;
    for (JsonElement each : answers) {
      sum += each.getAsJsonObject().get(figure).getAsDouble();
    }
    return sum;
  }

  private static List<JsonObject> rows(JsonArray answers, String list) {
    List<JsonObject> rows = new ArrayList<>();
    for (JsonElement answer : answers) {
      JsonElement some = answer.getAsJsonObject().get(list);
      if (some != null && some.isJsonArray()) {
        some.getAsJsonArray().forEach(row -> rows.add(row.getAsJsonObject()));
      }
    }
    return rows;
  }

  private JsonArray summed(
      JsonArray answers, String list, String field, List<String> figures, String order) {
    Map<String, JsonObject> byName = new LinkedHashMap<>();
    for (JsonObject row : rows(answers, list)) {
      JsonObject before = byName.putIfAbsent(row.get(field).getAsString(), row);
      if (before != null) {
        for (String figure : figures) {
          before.addProperty(
              figure, before.get(figure).getAsDouble() + row.get(figure).getAsDouble());
        }
      }
    }
    List<JsonObject> sums = new ArrayList<>(byName.values());
    sums.sort(descending(order));
    return first(sums);
  }

  private static Comparator<JsonObject> descending(String figure) {
    return Comparator.comparingDouble((JsonObject row) -> row.get(figure).getAsDouble()).reversed();
  }

  private JsonArray first(List<JsonObject> rows) {
    JsonArray first = new JsonArray();
    rows.subList(0, Math.min(limit, rows.size())).forEach(first::add);
    return first;
  }

  /** Lines of octets. */
  List<String> lines(JsonObject answer) {
    List<String> lines = new ArrayList<>();
    lines.add(
        String.format(
            Locale.ROOT,
            "the last %.0f s%s",
            Math.max(1, answer.get("seconds").getAsDouble()),
            answer.has("members") ? " of " + answer.get("members").getAsInt() + " members" : ""));
    lines.add(String.format(Locale.ROOT, "%10s %10s %7s", "requests/s", "bytes/s", "CPU %"));
    lines.add(figures(answer) + "  in all");
    for (Part part : PARTS) {
      JsonArray rows = answer.getAsJsonArray(part.list());
      if (!rows.isEmpty()) {
        lines.add(String.format(Locale.ROOT, "%29s  %s", "", part.heading()));
      }
      for (JsonElement each : rows) {
        JsonObject row = each.getAsJsonObject();
        lines.add(figures(row) + "  " + name(row, part.field()));
      }
    }
    watchers(answer, lines);
    leases(answer, lines);
    return lines;
  }

  private static String figures(JsonObject row) {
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

  private static void watchers(JsonObject answer, List<String> lines) {
    long watchers = answer.get("watchers").getAsLong();
    if (watchers == 0) {
      return;
    }
    lines.add(count(watchers, "watcher"));
    for (JsonElement each : answer.getAsJsonArray("watched_prefixes")) {
      JsonObject row = each.getAsJsonObject();
      lines.add(
          String.format(Locale.ROOT, "%,10d  ", row.get("watchers").getAsLong())
              + name(row, "prefix"));
    }
    for (JsonElement each : answer.getAsJsonArray("watch_streams")) {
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

  private static void leases(JsonObject answer, List<String> lines) {
    JsonElement expiring = answer.get("expiring_leases");
    if (expiring == null || !expiring.isJsonArray()) {
      lines.add("only the leader knows which leases are about to run out: use --cluster");
      return;
    }
    for (JsonElement each : expiring.getAsJsonArray()) {
      JsonObject row = each.getAsJsonObject();
      lines.add(
          String.format(
              "%s will run out in %s s unless renewed",
              count(row.get("leases").getAsLong(), "lease"), row.get("in_seconds").getAsLong()));
    }
  }

  private static String count(long number, String noun) {
    return String.format(Locale.ROOT, "%,d %s%s", number, noun, number == 1 ? "" : "s");
  }
}
