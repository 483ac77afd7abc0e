package dev.balsa.server.api.top;

import com.google.protobuf.ByteString;
import dev.balsa.server.api.top.HeavyHitters.Usage;
import dev.balsa.server.api.top.UsageMeter.Window;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * The cost of the requests of the last seconds, per second.
 *
 * @param seconds the length of the measured period
 */
public record UsageReport(
    double seconds,
    Row<String> total,
    List<Row<ByteString>> keys,
    List<Row<ByteString>> prefixes,
    List<Row<String>> users,
    List<Row<String>> clients,
    List<Row<String>> methods) {

  private static final double NANOS_PER_SECOND = 1e9;

  /** A prefix is omitted if a longer one has at least this share of its cost. */
  private static final double EXPLAINED = 0.95;

  /**
   * One row.
   *
   * @param cpu CPU seconds per second
   */
  public record Row<T>(T name, double requests, double bytes, double cpu) {}

  /** The sort order of a report. */
  public enum Order {
    REQUESTS,
    BYTES,
    CPU;

    private double of(Row<?> row) {
      return switch (this) {
        case REQUESTS -> row.requests();
        case BYTES -> row.bytes();
        case CPU -> row.cpu();
      };
    }
  }

  static UsageReport of(List<Window> windows, long nowNanos) {
    double seconds = Math.max(0.001, (nowNanos - windows.get(0).startNanos) / NANOS_PER_SECOND);
    Usage total = new Usage();
    windows.forEach(window -> total.add(window.total));
    return new UsageReport(
        seconds,
        row("", total, seconds),
        rows(windows, window -> window.keys, ByteString.class::cast, seconds),
        rows(windows, window -> window.prefixes, ByteString.class::cast, seconds),
        rows(windows, window -> window.users, String.class::cast, seconds),
        rows(windows, window -> window.clients, UsageReport::textOf, seconds),
        rows(windows, window -> window.methods, String.class::cast, seconds));
  }

  static String textOf(Object client) {
    return client instanceof InetAddress address ? address.getHostAddress() : (String) client;
  }

  private static <T> List<Row<T>> rows(
      List<Window> windows,
      Function<Window, HeavyHitters> part,
      Function<Object, T> naming,
      double seconds) {
    Map<T, Usage> byName = new LinkedHashMap<>();
    for (Window window : windows) {
      for (HeavyHitters.Entry entry : part.apply(window).entries()) {
        byName.computeIfAbsent(naming.apply(entry.name), name -> new Usage()).add(entry.usage);
      }
    }
    List<Row<T>> rows = new ArrayList<>(byName.size());
    byName.forEach((name, usage) -> rows.add(row(name, usage, seconds)));
    return rows;
  }

  private static <T> Row<T> row(T name, Usage usage, double seconds) {
    return new Row<>(
        name,
        usage.requests / seconds,
        usage.bytes / seconds,
        usage.nanos / NANOS_PER_SECOND / seconds);
  }

  /** The first rows in descending order. */
  public static <T> List<Row<T>> top(List<Row<T>> rows, Order order, int limit) {
    return rows.stream().sorted(descending(order)).limit(limit).toList();
  }

  private static <T> Comparator<Row<T>> descending(Order order) {
    Comparator<Row<T>> byValue = Comparator.comparingDouble(order::of);
    return byValue.reversed().thenComparing(row -> row.name().toString());
  }

  /** The same for prefixes, without those that are omitted because of a longer one. */
  public List<Row<ByteString>> topPrefixes(Order order, int limit) {
    List<Row<ByteString>> sorted = top(prefixes, order, prefixes.size());
    return sorted.stream()
        .filter(row -> sorted.stream().noneMatch(other -> explains(other, row, order)))
        .limit(limit)
        .toList();
  }

  private static boolean explains(Row<ByteString> longer, Row<ByteString> row, Order order) {
    return longer.name().size() > row.name().size()
        && longer.name().startsWith(row.name())
        && order.of(longer) >= EXPLAINED * order.of(row);
  }
}
