package dev.balsa.client;

import java.util.List;

/** Keeps the client's endpoints in sync with the members' client URLs. */
record MemberSync(ClientRuntime calls, Cluster cluster) {

  void begin() {
    if (!calls.settings().syncInterval().isZero()) {
      ClientTimer.Alarm ignored =
          calls.timer().every(calls.settings().syncInterval().toNanos(), this::syncQuietly);
    }
  }

  private void syncQuietly() {
    var unused =
        sync()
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
                    calls.endpoints().replace(urls);
                  }
                  return urls;
                });
  }
}
