package dev.balsa.server.api.pages;

import dev.balsa.server.platform.logging.JsonText;
import dev.balsa.server.platform.metrics.ServerMetrics;
import dev.balsa.server.state.apply.Alarm;
import java.util.List;
import java.util.function.Consumer;

/**
 * {@code /health}: checks alarms, then the leader, then a read. {@code ?exclude=NOSPACE} ignores an
 * alarm; {@code ?serializable=true} checks only this member instead of the cluster.
 */
final class HealthPage implements HttpPage {

  private static final int UNAVAILABLE = 503;

  private final HealthChecks checks;
  private final ServerMetrics metrics;

  HealthPage(HealthChecks checks, ServerMetrics metrics) {
    this.checks = checks;
    this.metrics = metrics;
  }

  @Override
  public void get(HttpQuery query, Consumer<PageResponse> reply) {
    boolean local = isLocal(query);
    String alarm = alarm(query.all("exclude"));
    if (alarm != null) {
      finish(alarm, reply);
    } else if (!local && !checks.hasLeader()) {
      finish("RAFT NO LEADER", reply);
    } else if (local) {
      checks.serializableRead(failure -> finish(rangeError(failure), reply));
    } else {
      checks.linearizableRead(failure -> finish(rangeError(failure), reply));
    }
  }

  /** Whether only this member is to be checked, as liveness probes ask. */
  static boolean isLocal(HttpQuery query) {
    List<String> serializable = query.all("serializable");
    return !serializable.isEmpty() && serializable.get(0).equals("true");
  }

  private String alarm(List<String> excluded) {
    for (Alarm alarm : checks.alarms()) {
      String name =
          switch (alarm.type()) {
            case Alarm.NOSPACE -> "NOSPACE";
            case Alarm.CORRUPT -> "CORRUPT";
            default -> "UNKNOWN";
          };
      if (!excluded.contains(name)) {
        return "ALARM " + name;
      }
    }
    return null;
  }

  private static String rangeError(String failure) {
    return failure == null ? null : "RANGE ERROR:" + failure;
  }

  private void finish(String reason, Consumer<PageResponse> reply) {
    if (reason == null) {
      metrics.healthSuccess.inc();
      reply.accept(
          PageResponse.ok(PageResponse.PLAIN_TEXT, "{\"health\":\"true\",\"reason\":\"\"}"));
    } else {
      metrics.healthFailures.inc();
      reply.accept(
          PageResponse.error(
              UNAVAILABLE, "{\"health\":\"false\",\"reason\":" + JsonText.quoted(reason) + "}"));
    }
  }
}
