package dev.balsa.server.api.top;

import com.google.gson.JsonArray;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import dev.balsa.mvcc.KeyRange;
import dev.balsa.watch.StreamReport;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * Formats the current load of a member as JSON; the console's package describes the fields.
 *
 * @param order the sort order of the lists
 * @param limit the maximum length of each list
 */
public record TopJson(UsageReport.Order order, int limit) {

  private static final double EXPLAINED = 0.95;
  private static final byte[] NO_END = {0};

  /**
   * Creates a formatter from the parameters of a request.
   *
   * @throws IllegalArgumentException if the sort order does not exist
   */
  public static TopJson of(String sort, int limit) {
    for (UsageReport.Order order : UsageReport.Order.values()) {
      if (order.name().equalsIgnoreCase(sort)) {
        return new TopJson(order, limit);
      }
    }
    throw new IllegalArgumentException("sort must be requests, bytes or cpu, not " + sort);
  }

  /**
   * Creates the response.
   *
   * @param streams the streams of watchers
   * @param expiring the number of leases that expire in each of the next seconds, from {@code
   *     LeaseApi.expiringLeases}; null if unknown
   */
  public JsonObject of(UsageReport usage, List<StreamReport> streams, int[] expiring) {
    JsonObject json = new JsonObject();
    json.addProperty("seconds", rounded(usage.seconds()));
    addTotals(json, usage.total());
    json.add("prefixes", rows(usage.topPrefixes(order, limit), TopJson::prefix));
    json.add("keys", rows(UsageReport.top(usage.keys(), order, limit), TopJson::key));
    json.add("users", rows(UsageReport.top(usage.users(), order, limit), text("user")));
    json.add("clients", rows(UsageReport.top(usage.clients(), order, limit), text("client")));
    json.add("methods", rows(UsageReport.top(usage.methods(), order, limit), text("method")));
    json.addProperty("watchers", streams.stream().mapToInt(StreamReport::watchers).sum());
    json.add("watched_prefixes", watched(streams));
    json.add("watch_streams", slowest(streams));
    json.add("expiring_leases", expiring == null ? JsonNull.INSTANCE : leases(expiring));
    return json;
  }

  private static void prefix(JsonObject json, ByteString name) {
    json.addProperty("prefix", base64(name));
  }

  private static void key(JsonObject json, ByteString name) {
    json.addProperty("key", base64(name));
    if (name.size() == KeyNames.MAX_BYTES) {
      json.addProperty("shortened", true);
    }
  }

  private static BiConsumer<JsonObject, String> text(String field) {
    return (json, name) -> json.addProperty(field, name);
  }

  private static <T> JsonArray rows(
      List<UsageReport.Row<T>> rows, BiConsumer<JsonObject, T> named) {
    JsonArray array = new JsonArray();
    for (UsageReport.Row<T> row : rows) {
      JsonObject json = new JsonObject();
      named.accept(json, row.name());
      addTotals(json, row);
      array.add(json);
    }
    return array;
  }

  private static void addTotals(JsonObject json, UsageReport.Row<?> row) {
    json.addProperty("requests_per_second", rounded(row.requests()));
    json.addProperty("bytes_per_second", Math.round(row.bytes()));
    json.addProperty("cpu_percent", rounded(row.cpu() * 100));
  }

  /** The number of watchers below each prefix. */
  private JsonArray watched(List<StreamReport> streams) {
    Map<ByteString, Double> counts = new LinkedHashMap<>();
    for (StreamReport stream : streams) {
      // If a stream has many watchers, its report lists only some: each represents others.
      double weight = (double) stream.watchers() / Math.max(1, stream.ranges().size());
      for (KeyRange range : stream.ranges()) {
        for (ByteString prefix : prefixesOf(range)) {
          counts.merge(prefix, weight, Double::sum);
        }
      }
    }
    JsonArray array = new JsonArray();
    counts.entrySet().stream()
        .filter(each -> !isExplained(each, counts))
        .sorted(
            Map.Entry.<ByteString, Double>comparingByValue()
                .reversed()
                .thenComparing(each -> each.getKey().toStringUtf8()))
        .limit(limit)
        .forEach(
            each -> {
              JsonObject json = new JsonObject();
              json.addProperty("prefix", base64(each.getKey()));
              json.addProperty("watchers", Math.round(each.getValue()));
              array.add(json);
            });
    return array;
  }

  /** Whether one longer prefix has nearly all watchers of this prefix. */
  private static boolean isExplained(
      Map.Entry<ByteString, Double> prefix, Map<ByteString, Double> counts) {
    if (counts.size() > 1_000) {
      return false; // too many to compare all pairs
    }
    return counts.entrySet().stream()
        .anyMatch(
            other ->
                other.getKey().size() > prefix.getKey().size()
                    && other.getKey().startsWith(prefix.getKey())
                    && other.getValue() >= EXPLAINED * prefix.getValue());
  }

  private static Set<ByteString> prefixesOf(KeyRange range) {
    byte[] end = range.isSingle() ? new byte[0] : range.isUnbounded() ? NO_END : range.end();
    KeyNames names = new KeyNames();
    names.visit(range.key(), end);
    Set<ByteString> prefixes = new LinkedHashSet<>(names.prefixes.get(0));
    prefixes.addAll(names.keys);
    return prefixes;
  }

  private JsonArray slowest(List<StreamReport> streams) {
    List<StreamReport> sorted = new ArrayList<>(streams);
    sorted.sort(
        Comparator.comparingLong(StreamReport::behind)
            .thenComparingInt(StreamReport::watchers)
            .reversed()
            .thenComparing(StreamReport::client));
    JsonArray array = new JsonArray();
    for (StreamReport stream : sorted.subList(0, Math.min(limit, sorted.size()))) {
      JsonObject json = new JsonObject();
      json.addProperty("client", stream.client());
      json.addProperty("watchers", stream.watchers());
      json.addProperty("revisions_behind", stream.behind());
      if (!stream.ranges().isEmpty()) {
        json.addProperty("key", base64(ByteString.copyFrom(stream.ranges().get(0).key())));
      }
      array.add(json);
    }
    return array;
  }

  private JsonArray leases(int[] expiring) {
    List<Integer> seconds = new ArrayList<>();
    for (int second = 0; second < expiring.length; second++) {
      if (expiring[second] > 0) {
        seconds.add(second);
      }
    }
    seconds.sort(Comparator.comparingInt((Integer second) -> expiring[second]).reversed());
    JsonArray array = new JsonArray();
    for (int second : seconds.subList(0, Math.min(limit, seconds.size()))) {
      JsonObject json = new JsonObject();
      json.addProperty("in_seconds", second);
      json.addProperty("leases", expiring[second]);
      array.add(json);
    }
    return array;
  }

  private static String base64(ByteString bytes) {
    return Base64.getEncoder().encodeToString(bytes.toByteArray());
  }

  /** Rounds to three significant digits, which are enough to read and to compare. */
  private static double rounded(double value) {
    return Double.parseDouble(String.format(Locale.ROOT, "%.3g", value));
  }
}
