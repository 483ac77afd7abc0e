package dev.balsa.server.platform.metrics;

import io.prometheus.client.Collector;
import io.prometheus.client.Collector.MetricFamilySamples;
import io.prometheus.client.Collector.MetricFamilySamples.Sample;
import java.io.IOException;
import java.io.Writer;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Enumeration;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * Writes metric families in Prometheus' text format 0.0.4 or as OpenMetrics 1.0.0, with exactly
 * etcd's names.
 *
 * <p>A family is {@code # HELP name text}, {@code # TYPE name type}, then a line {@code
 * name{label="value"} number} per sample.
 */
record TextWriter(Writer out, boolean openMetrics) {

  /** Counters whose names do not end in {@code _total}. */
  static final Set<String> BARE_COUNTERS =
      Set.of(
          "etcd_server_health_success",
          "etcd_server_health_failures",
          "etcd_server_learner_promote_successes",
          "etcd_server_learner_promote_failures",
          "etcd_network_snapshot_send_success",
          "etcd_network_snapshot_send_failures",
          "etcd_network_snapshot_receive_success",
          "etcd_network_snapshot_receive_failures");

  private static final String TOTAL = "_total";
  private static final String INFO = "_info";
  private static final String CREATED = "_created";

  /** Writes the families sorted by name, so that two scrapes can be compared line by line. */
  void write(Enumeration<MetricFamilySamples> families) throws IOException {
    List<MetricFamilySamples> sorted = new ArrayList<>(Collections.list(families));
    sorted.sort(Comparator.comparing(family -> family.name));
    for (MetricFamilySamples family : sorted) {
      writeFamily(family);
    }
    if (openMetrics) {
      out.write("# EOF\n");
    }
  }

  private void writeFamily(MetricFamilySamples family) throws IOException {
    // The library strips the suffix from a counter's family name and forces it on its samples.
    boolean counter = family.type == Collector.Type.COUNTER;
    boolean bare = counter && BARE_COUNTERS.contains(family.name);
    String name = counter && !bare ? family.name + TOTAL : family.name;
    // In OpenMetrics the family name lacks the suffix of its samples, and a counter without the
    // suffix has to be of type unknown. The older format has no such rules.
    boolean info = family.type == Collector.Type.INFO;
    String title = openMetrics ? family.name : info ? family.name + INFO : name;
    out.append("# HELP ").append(title).append(' ');
    writeEscaped(family.help, openMetrics);
    out.append("\n# TYPE ").append(title).append(' ');
    out.append(openMetrics && bare ? "unknown" : typeName(family.type)).append('\n');
    for (Sample sample : family.samples) {
      if (!sample.name.endsWith(CREATED)) {
        writeSample(bare ? name : sample.name, sample);
      }
    }
  }

  private String typeName(Collector.Type type) {
    return switch (type) {
      case COUNTER, GAUGE, SUMMARY, HISTOGRAM -> type.name().toLowerCase(Locale.ROOT);
      case INFO -> openMetrics ? "info" : "gauge";
      case STATE_SET -> "gauge";
      default -> openMetrics ? "unknown" : "untyped";
    };
  }

  private void writeSample(String name, Sample sample) throws IOException {
    out.write(name);
    if (!sample.labelNames.isEmpty()) {
      char separator = '{';
      for (int i : byName(sample.labelNames)) {
        String label = sample.labelNames.get(i);
        out.append(separator).append(label).append("=\"");
        writeEscaped(bound(label, sample.labelValues.get(i)), true);
        out.write('"');
        separator = ',';
      }
      out.write('}');
    }
    out.append(' ').append(number(sample.value)).append('\n');
  }

  /**
   * Returns the order in which Go's library writes labels: by name, with the bound of a bucket
   * last.
   */
  private static int[] byName(List<String> labels) {
    int[] order = new int[labels.size()];
    for (int i = 0; i < order.length; i++) {
      int at = i;
      for (; at > 0 && isBefore(labels.get(i), labels.get(order[at - 1])); at--) {
        order[at] = order[at - 1];
      }
      order[at] = i;
    }
    return order;
  }

  private static boolean isBefore(String label, String other) {
    return !label.equals("le") && (other.equals("le") || label.compareTo(other) < 0);
  }

  private static String bound(String label, String value) {
    return label.equals("le") ? GoNumber.text(value) : value;
  }

  private void writeEscaped(String text, boolean quoted) throws IOException {
    if (text.indexOf('\\') < 0 && text.indexOf('\n') < 0 && text.indexOf('"') < 0) {
      out.write(text);
      return;
    }
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      switch (c) {
        case '\\' -> out.write("\\\\");
        case '\n' -> out.write("\\n");
        case '"' -> out.write(quoted ? "\\\"" : "\"");
        default -> out.write(c);
      }
    }
  }

  /** Formats integers without a fraction, as Go does, and other numbers in Java's shortest form. */
  private static String number(double value) {
    if (value == Double.POSITIVE_INFINITY) {
      return "+Inf";
    }
    if (value == Double.NEGATIVE_INFINITY) {
      return "-Inf";
    }
    boolean whole = value == Math.rint(value) && Math.abs(value) < 1e15;
    return whole ? Long.toString((long) value) : Double.toString(value);
  }

  /**
   * Formats numbers as Go does. The bound of a bucket is a label, and labels are compared as text:
   * {@code 1.0E-4} and {@code 0.0001} would be two different series.
   */
  static final class GoNumber {

    /** Go's limits for writing a number without an exponent, as powers of ten. */
    private static final int MIN_PLAIN_EXPONENT = -4;

    private static final int MAX_PLAIN_EXPONENT = 6;

    private GoNumber() {}

    /**
     * Converts a number from Java's format.
     *
     * @param java the output of {@link Double#toString} or Prometheus' library
     */
    static String text(String java) {
      if (!Character.isDigit(java.charAt(java.length() - 1))) {
        return java; // +Inf, NaN
      }
      BigDecimal number = new BigDecimal(java).stripTrailingZeros();
      if (number.signum() == 0) {
        return "0";
      }
      int exponent = number.precision() - number.scale() - 1;
      if (exponent >= MIN_PLAIN_EXPONENT && exponent < MAX_PLAIN_EXPONENT) {
        return number.toPlainString();
      }
      String digits = number.unscaledValue().abs().toString();
      return (number.signum() < 0 ? "-" : "")
          + digits.charAt(0)
          + (digits.length() > 1 ? "." + digits.substring(1) : "")
          + (exponent < 0 ? "e-" : "e+")
          + (Math.abs(exponent) < 10 ? "0" : "")
          + Math.abs(exponent);
    }
  }
}
