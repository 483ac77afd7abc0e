package dev.balsa.server.api.pages;

import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.platform.metrics.ServerMetrics;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * {@code /livez} and {@code /readyz}: a page that runs all checks and a page for each check.
 *
 * <p>{@code ?exclude=NAME} skips a check, {@code ?verbose} also lists the checks that passed;
 * failures are always listed.
 */
final class ProbePages {

  private static final Log LOG = Log.of(ProbePages.class);
  private static final int UNAVAILABLE = 503;

  /** A check; replies once with null, or with the problem. */
  @FunctionalInterface
  interface Check {
    void run(Consumer<String> reply);
  }

  private final String type;
  private final ServerMetrics metrics;
  private final Map<String, Check> checks = new LinkedHashMap<>();

  /** What some checks add to their line when they pass. */
  private final Map<String, Supplier<String>> notes = new LinkedHashMap<>();

  private ProbePages(String type, ServerMetrics metrics) {
    this.type = type;
    this.metrics = metrics;
  }

  /** Liveness: whether the process works or should be restarted. */
  static ProbePages livez(HealthChecks checks, ServerMetrics metrics) {
    return new ProbePages("livez", metrics).with("serializable_read", checks::serializableRead);
  }

  /** Readiness: whether the server can handle client requests. */
  static ProbePages readyz(HealthChecks checks, ServerMetrics metrics) {
    return new ProbePages("readyz", metrics)
        .with("data_corruption", checks::noCorruption)
        .with("serializable_read", checks::serializableRead)
        .with("linearizable_read", checks::linearizableRead)
        .with("non_learner", checks::notLearner)
        .with("member_health", checks::memberHealth, () -> checks.ownHealth().describe())
        .with(
            "write_quorum",
            checks::writeQuorum,
            () -> "failures tolerated: " + checks.failuresTolerated());
  }

  private ProbePages with(String name, Check check, Supplier<String> note) {
    notes.put(name, note);
    return with(name, check);
  }

  private ProbePages with(String name, Check check) {
    checks.put(name, check);
    metrics.healthcheck.labels(type, name).set(0);
    metrics.healthchecks.labels(type, name, "success");
    metrics.healthchecks.labels(type, name, "error");
    return this;
  }

  void addTo(Map<String, HttpPage> pages) {
    pages.put("/" + type, this::all);
    for (String name : checks.keySet()) {
      pages.put("/" + type + "/" + name, (query, reply) -> run(List.of(name), query, reply));
    }
  }

  private void all(HttpQuery query, Consumer<PageResponse> reply) {
    List<String> names = new ArrayList<>(checks.keySet());
    for (String excluded : query.all("exclude")) {
      if (!names.remove(excluded)) {
        LOG.warn("cannot exclude the unknown check " + excluded);
      }
    }
    run(names, query, reply);
  }

  private void run(List<String> names, HttpQuery query, Consumer<PageResponse> reply) {
    new Run(names, query.has("verbose"), reply).next();
  }

  /** Runs checks one after another, each on the thread that completed the previous one. */
  private final class Run {
    private final List<String> names;
    private final boolean verbose;
    private final Consumer<PageResponse> reply;
    private final StringBuilder report = new StringBuilder();
    private int at;
    private boolean failed;

    Run(List<String> names, boolean verbose, Consumer<PageResponse> reply) {
      this.names = names;
      this.verbose = verbose;
      this.reply = reply;
    }

    void next() {
      if (at == names.size()) {
        reply.accept(answer());
        return;
      }
      String name = names.get(at++);
      checks
          .get(name)
          .run(
              failure -> {
                recordResult(name, failure);
                next();
              });
    }

    private void recordResult(String name, String failure) {
      failed |= failure != null;
      String note = verbose && notes.containsKey(name) ? " (" + notes.get(name).get() + ")" : "";
      report
          .append(failure == null ? "[+]" : "[-]")
          .append(name)
          .append(failure == null ? " ok" + note : " failed: " + failure)
          .append('\n');
      metrics.healthcheck.labels(type, name).set(failure == null ? 1 : 0);
      metrics.healthchecks.labels(type, name, failure == null ? "success" : "error").inc();
    }

    private PageResponse answer() {
      if (failed) {
        return PageResponse.error(UNAVAILABLE, report.toString());
      }
      return PageResponse.ok(PageResponse.PLAIN_TEXT, (verbose ? report : "") + "ok\n");
    }
  }
}
