package dev.balsa.spring;

import dev.balsa.api.ServerError;
import dev.balsa.client.BalsaClient;
import dev.balsa.client.BalsaException;
import dev.balsa.client.Get;
import dev.balsa.client.NotAllowedException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Health check of the cluster: a linearizable read, which needs a quorum, of a key that does not
 * exist.
 *
 * @param failure the error; null if the cluster answers
 */
record ClusterCheck(Map<String, Object> details, Exception failure) {

  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  /**
   * Checks the application's client. If there are several and none is the primary one, checks all
   * of them and reports each by its bean name.
   *
   * @param client the only or primary client; null if there is none
   */
  static ClusterCheck of(BalsaClient client, Map<String, BalsaClient> clients) {
    if (client != null) {
      return of(client);
    }
    Map<String, Object> details = new TreeMap<>();
    Exception failure = null;
    for (Map.Entry<String, BalsaClient> each : clients.entrySet()) {
      ClusterCheck check = of(each.getValue());
      details.put(each.getKey(), check.details());
      failure = failure == null ? check.failure() : failure;
    }
    return new ClusterCheck(details, failure);
  }

  /**
   * Adds the state of the configuration. An instance that has only defaults is down. A rejected
   * value changes no status, because all instances would fail their probes together; and it is not
   * shown, because it may be a secret.
   *
   * @param imports null without the auto-configuration for imports
   */
  ClusterCheck with(ImportStatus imports) {
    if (imports == null) {
      return this;
    }
    Map<String, Object> all = new TreeMap<>(details);
    Map.of("rejectedProperties", imports.rejected(), "pendingRestart", imports.pendingRestart())
        .forEach(
            (detail, names) -> {
              if (!names.isEmpty()) {
                all.put(detail, names);
              }
            });
    return new ClusterCheck(all, failure != null ? failure : defaultsIn(imports));
  }

  /** Returns why the instance runs on defaults; null if it does not. */
  private static Exception defaultsIn(ImportStatus imports) {
    List<String> unread = imports.unread();
    if (!unread.isEmpty()) {
      return new IllegalStateException("the configuration has not been read yet: " + unread);
    }
    List<String> kept = imports.keptDefaults();
    return kept.isEmpty()
        ? null
        : new IllegalStateException(
            "the application needs a restart: it started before its configuration could be read,"
                + " and keeps the defaults of "
                + kept);
  }

  private static ClusterCheck of(BalsaClient client) {
    Map<String, Object> endpoints = Map.of("endpoints", client.endpoints());
    try {
      long revision = client.kv().get(Get.key("health").countOnly()).await(TIMEOUT).revision();
      return new ClusterCheck(Map.of("endpoints", client.endpoints(), "revision", revision), null);
    } catch (NotAllowedException e) {
      // "Permission denied" is also an answer that needs a quorum.
      boolean responded = ServerError.PERMISSION_DENIED.is(e);
      return new ClusterCheck(endpoints, responded ? null : e);
    } catch (BalsaException e) {
      return new ClusterCheck(endpoints, e);
    }
  }
}
