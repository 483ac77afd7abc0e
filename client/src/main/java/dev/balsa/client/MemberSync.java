package dev.balsa.client;

import dev.balsa.client.engine.Engine;
import dev.balsa.client.engine.threads.ClientTimer;
import java.util.List;
import java.util.function.Consumer;

/** Keeps the client's endpoints in sync with the members' client URLs. */
record MemberSync(Engine engine, Cluster cluster) {

  void begin() {
    if (!engine.settings().syncInterval().isZero()) {
      ClientTimer.Alarm ignored =
          engine
              .timer()
              .every(
                  engine.settings().syncInterval().toNanos(),
                  () -> syncQuietly(engine.endpoints()::replace));
    }
  }

  /** Passes the members' client URLs to {@code replace}, unless there are none. */
  void syncQuietly(Consumer<List<String>> replace) {
    var unused =
        sync(replace)
            .exceptionally(
                failure -> {
                  System.getLogger(MemberSync.class.getName())
                      .log(
                          System.Logger.Level.DEBUG,
                          "failed to sync the member list; keeping the current endpoints",
                          failure);
                  return null;
                });
  }

  /**
   * Replaces the endpoints. Learners are left out because they serve only few requests; an empty
   * result is ignored.
   */
  Reply<List<String>> sync() {
    return sync(engine.endpoints()::replace);
  }

  private Reply<List<String>> sync(Consumer<List<String>> replace) {
    return (Reply<List<String>>)
        cluster
            .members()
            .thenApply(
                members -> {
                  List<String> urls =
                      members.stream()
                          .filter(member -> !member.learner())
                          .flatMap(member -> member.clientUrls().stream())
                          .distinct()
                          .toList();
                  if (!urls.isEmpty()) {
                    replace.accept(urls);
                  }
                  return urls;
                });
  }
}
