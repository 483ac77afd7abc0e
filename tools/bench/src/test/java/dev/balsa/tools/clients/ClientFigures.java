package dev.balsa.tools.clients;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;

/**
 * The result of one turn of a client, or the medians of several.
 *
 * @param perSecond answers per second; for watches, events
 * @param cpuMicros processor time of the whole client process per answer
 * @param allocatedBytes heap allocation of all its threads per answer
 */
record ClientFigures(
    double perSecond, double p50Micros, double p99Micros, double cpuMicros, double allocatedBytes) {

  /** The line format between processes. */
  String line() {
    return String.format(
        Locale.ROOT,
        "%.3f %.3f %.3f %.3f %.3f",
        perSecond,
        p50Micros,
        p99Micros,
        cpuMicros,
        allocatedBytes);
  }

  static ClientFigures parse(String line) {
    double[] values = Arrays.stream(line.split(" ", -1)).mapToDouble(Double::parseDouble).toArray();
    return new ClientFigures(values[0], values[1], values[2], values[3], values[4]);
  }

  static ClientFigures medians(List<ClientFigures> turns) {
    return new ClientFigures(
        median(turns, ClientFigures::perSecond),
        median(turns, ClientFigures::p50Micros),
        median(turns, ClientFigures::p99Micros),
        median(turns, ClientFigures::cpuMicros),
        median(turns, ClientFigures::allocatedBytes));
  }

  static <T> double median(List<T> of, ToDoubleFunction<T> value) {
    double[] sorted = of.stream().mapToDouble(value).sorted().toArray();
    int middle = sorted.length / 2;
    return sorted.length % 2 == 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2;
  }
}
