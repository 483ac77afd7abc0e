package dev.balsa.jepsen.live.scenario;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.KeyRange;
import dev.balsa.client.KeyValue;
import dev.balsa.client.Watch;
import dev.balsa.client.Watcher;
import dev.balsa.client.recipes.KeyRangeCache;
import dev.balsa.programs.Scratch;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/**
 * The whole cluster is restored to an earlier revision, from a snapshot or from the scheduled
 * backups, while a Java client keeps a cache and a watch. Every member must have exactly the state
 * of that revision, the cache must follow, and the watch must end. The recorded history ends before
 * the restore, which discards acknowledged writes on purpose.
 */
record RestoreUnderClients(ScenarioRun run) {

  private static final String KEY = "restored";
  private static final int LOST_WRITES = 50;
  private static final int MAX_SECONDS = 60;
  private static final int POLL_MILLIS = 100;

  void restore() throws IOException, InterruptedException {
    int source = run.voters().get(run.random.nextInt(run.voters().size()));
    Path snapshot = run.cluster.directory().resolve("restore.db");
    try (BalsaClient client = run.javaClient();
        KeyRangeCache cache = KeyRangeCache.follow(client, KeyRange.prefix(KEY))) {
      run.awaitProgress();
      run.endLoad();
      client.kv().put(KEY, "kept").await();
      long revision = run.compareAtRest();
      MaintenanceWork.snapshot(run.administrators.channel(source), snapshot);
      String saved = MaintenanceWork.describeState(run.admin, source, revision);
      CompletableFuture<Void> watchEnded = new CompletableFuture<>();
      Watcher watcher = client.watches().listen(Watch.key(KEY), batch -> {});
      watcher.started().await();
      var unused =
          watcher
              .ended()
              .toCompletableFuture()
              .whenComplete((none, why) -> watchEnded.complete(null));
      for (int i = 0; i < LOST_WRITES; i++) {
        client.kv().put(KEY, "lost " + i).await();
      }
      await(
          () -> cached(cache).equals("lost " + (LOST_WRITES - 1)),
          "the cache does not follow the cluster");
      run.fault("cluster restored", "to revision " + revision + " of member " + source);
      replaceData(source, snapshot, revision);
      for (int member : run.members) {
        String found = MaintenanceWork.describeState(run.admin, member, revision);
        if (!found.equals(saved)) {
          throw new AssertionError(
              "saved: %s; restored on member %d: %s".formatted(saved, member, found));
        }
      }
      await(
          () -> cached(cache).equals("kept"),
          "a client's cache keeps a value that the restore has discarded");
      await(watchEnded::isDone, "a client's watch continues as if there had been no restore");
    }
  }

  private static String cached(KeyRangeCache cache) {
    return cache.get(KEY).map(KeyValue::valueText).orElse("");
  }

  private void replaceData(int source, Path snapshot, long revision)
      throws IOException, InterruptedException {
    Deployment deployment = new Deployment(run);
    boolean fromArchive = run.setup.has(Feature.BACKUPS);
    List<String> from =
        fromArchive
            ? List.of("--backup-dir=" + deployment.backups(source), "--revision=" + revision)
            : List.of(snapshot.toString());
    String initialCluster =
        run.voters().stream()
            .map(voter -> "m" + voter + "=" + run.cluster.peerUrl(voter))
            .collect(Collectors.joining(","));
    for (int member : run.voters()) {
      restore(member, from, initialCluster);
    }
    run.members.forEach(member -> run.cluster.process(member).kill());
    int observers = run.observers.size();
    run.observers.forEach(observer -> run.connections.avoid(observer, true));
    run.members.removeAll(run.observers);
    run.observers.clear();
    for (int member : run.members) {
      Scratch.delete(run.cluster.data(member));
      Files.move(restored(member), run.cluster.data(member));
      if (fromArchive) {
        Scratch.delete(deployment.backups(member));
      }
      run.cluster.reconfigure(
          member,
          run.setup.program(),
          run.cluster
              .flags(member)
              .without("--initial-cluster-state")
              .with("--initial-cluster", initialCluster));
    }
    run.startMembers(List.copyOf(run.members));
    for (int i = 0; i < observers; i++) {
      Observers.add(run);
    }
  }

  private Path restored(int member) {
    return run.cluster.directory().resolve("m" + member + ".restored");
  }

  /** Runs {@code balsautl}; repeats it, because the archive may not have the revision yet. */
  private void restore(int member, List<String> from, String initialCluster)
      throws IOException, InterruptedException {
    List<String> command =
        new ArrayList<>(List.of(run.setup.balsautl().toString(), "snapshot", "restore"));
    command.addAll(from);
    command.addAll(
        List.of(
            "--bump-revision=0", // the hardest case for clients, and comparable with the saved
            // state
            "--data-dir=" + restored(member),
            "--name=m" + member,
            "--initial-cluster=" + initialCluster,
            "--initial-advertise-peer-urls=" + run.cluster.peerUrl(member)));
    run.cluster
        .flags(member)
        .get(Deployment.KEY_FILE)
        .ifPresent(key -> command.add(Deployment.KEY_FILE + "=" + key));
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(MAX_SECONDS);
    while (true) {
      Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
      String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      if (process.waitFor() == 0) {
        return;
      } else if (!run.setup.has(Feature.BACKUPS) || System.nanoTime() > end) {
        throw new AssertionError(command + " failed: " + output);
      }
    }
  }

  private static void await(BooleanSupplier condition, String otherwise)
      throws InterruptedException {
    for (int i = 0; !condition.getAsBoolean(); i++) {
      if (i == MAX_SECONDS * 1_000 / POLL_MILLIS) {
        throw new AssertionError(otherwise);
      }
      Thread.sleep(POLL_MILLIS);
    }
  }
}
