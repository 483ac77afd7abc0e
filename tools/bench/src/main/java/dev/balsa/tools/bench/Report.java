package dev.balsa.tools.bench;

import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import dev.balsa.tools.bench.load.LoadFigures;
import java.io.PrintWriter;
import java.math.BigDecimal;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Formats results as a table or as JSON. */
final class Report {
  private static final double MEBIBYTE = 1 << 20;
  private static final double[] PERCENTILES = {50, 90, 99, 99.9, 100};
  private static final List<String> PERCENTILE_NAMES = List.of("p50", "p90", "p99", "p99.9", "max");

  private Report() {}

  static void table(LoadFigures figures, PrintWriter out) {
    line(out, figures.name(), "%,d in %.1f s", figures.operations(), figures.seconds());
    line(out, "per second", "%,.0f", figures.perSecond());
    StringBuilder times = new StringBuilder();
    for (int i = 0; i < PERCENTILES.length; i++) {
      times.append(text("%s %.3f  ", PERCENTILE_NAMES.get(i), figures.millisAt(PERCENTILES[i])));
    }
    line(out, "latency, ms", "%s", times.toString().strip());
    line(
        out,
        "CPU, generator",
        "%.2f s, %.1f µs an operation",
        figures.usage().clientCpuSeconds(),
        figures.clientMicros());
    if (!Double.isNaN(figures.serverMicros())) {
      line(
          out,
          "CPU, servers",
          "%.2f s, %.1f µs an operation",
          figures.usage().serverCpuSeconds(),
          figures.serverMicros());
      line(out, "memory, servers", "%.0f MiB", figures.usage().serverResidentBytes() / MEBIBYTE);
    }
    line(out, "errors", "%,d", figures.failed());
    for (Map.Entry<String, Long> error : figures.errors().entrySet()) {
      line(out, "", "%,d x %s", error.getValue(), error.getKey());
    }
    out.flush();
  }

  static void line(PrintWriter out, String label, String format, Object... values) {
    out.println(text("%-24s %s", label, text(format, values)).stripTrailing());
  }

  private static String text(String format, Object... values) {
    return String.format(Locale.ROOT, format, values);
  }

  /** Tab-separated fields; unknown values are empty. */
  static String tsv(LoadFigures figures) {
    return String.join(
        "\t",
        figures.name(),
        text("%.1f", figures.perSecond()),
        text("%.2f", figures.millisAt(50)),
        text("%.2f", figures.millisAt(99)),
        Double.isNaN(figures.serverMicros()) ? "" : text("%.1f", figures.serverMicros()),
        text("%.0f", figures.usage().serverResidentBytes() / MEBIBYTE),
        text("%d", figures.failed()));
  }

  static String json(LoadFigures figures) {
    JsonObject json = new JsonObject();
    json.addProperty("load", figures.name());
    json.add("seconds", number(figures.seconds()));
    json.add("operations", number((double) figures.operations()));
    json.add("per_second", number(figures.perSecond()));
    for (int i = 0; i < PERCENTILES.length; i++) {
      String name = "latency_ms_" + PERCENTILE_NAMES.get(i).replace(".", "_");
      json.add(name, number(figures.millisAt(PERCENTILES[i])));
    }
    json.add("latency_ms_mean", number(figures.latency().getMean() / 1e6));
    json.add("client_cpu_micros", number(figures.clientMicros()));
    json.add("server_cpu_micros", number(figures.serverMicros()));
    json.add("server_resident_bytes", number((double) figures.usage().serverResidentBytes()));
    json.add("failed", number((double) figures.failed()));
    JsonObject errors = new JsonObject();
    figures.errors().forEach(errors::addProperty);
    json.add("errors", errors);
    return json.toString();
  }

  private static JsonElement number(double value) {
    return Double.isFinite(value)
        ? new JsonPrimitive(new BigDecimal(text("%.3f", value)))
        : JsonNull.INSTANCE;
  }
}
