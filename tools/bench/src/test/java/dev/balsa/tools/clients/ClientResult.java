package dev.balsa.tools.clients;

import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The results of both clients under one load.
 *
 * @param a jetcd's turns
 * @param b the turns of Balsa's client, each right after jetcd's with the same index
 */
record ClientResult(ClientWork load, List<ClientFigures> a, List<ClientFigures> b) {

  /** The table's heading in Markdown. */
  static final String HEADING =
      """
      | load | jetcd /s | ours /s | ratio | pair by pair | p50 µs | p99 µs | client CPU µs | allocated bytes |
      |---|--:|--:|--:|---|--:|--:|--:|--:|
      """;

  /** Balsa's throughput relative to jetcd's, for each pair. */
  List<Double> ratios() {
    return IntStream.range(0, a.size())
        .mapToObj(pair -> b.get(pair).perSecond() / a.get(pair).perSecond())
        .toList();
  }

  double ratio() {
    return ClientFigures.median(ratios(), Double::doubleValue);
  }

  String row() {
    ClientFigures their = ClientFigures.medians(a);
    ClientFigures our = ClientFigures.medians(b);
    return String.format(
        Locale.ROOT,
        "| %s | %,.0f | %,.0f | %.2f | %s | %,.0f / %,.0f | %,.0f / %,.0f | %.1f / %.1f | %,.0f /"
            + " %,.0f |%n",
        load,
        their.perSecond(),
        our.perSecond(),
        ratio(),
        ratios().stream()
            .map(each -> String.format(Locale.ROOT, "%.2f", each))
            .collect(Collectors.joining(" ")),
        their.p50Micros(),
        our.p50Micros(),
        their.p99Micros(),
        our.p99Micros(),
        their.cpuMicros(),
        our.cpuMicros(),
        their.allocatedBytes(),
        our.allocatedBytes());
  }
}
