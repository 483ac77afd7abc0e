package dev.balsa.server;

import static dev.balsa.programs.FileDamage.FLIPPED_BYTE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Put;
import dev.balsa.mvcc.HashKv;
import dev.balsa.programs.Eventually;
import dev.balsa.server.platform.errors.DataDamagedException;
import dev.balsa.server.state.command.ClusterStatusProto.ClusterStatus;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Three members with {@code --balsa-join} and data, and the steps of tests that damage them. */
abstract class HealingCluster extends ServerCluster {
  static final List<String> ALL = List.of("a", "b", "c");

  int writes;

  /** Starts three members whose stores have table files, and whose logs have entries after them. */
  void startWithData(String... more) {
    flags.addAll(List.of("--snapshot-count=20", "--snapshot-catchup-entries=5"));
    flags.addAll(List.of(more));
    startThree();
    write(50);
    for (String name : ALL) {
      Eventually.until("a table file of " + name, () -> !files(name, ".*\\.sst").isEmpty());
    }
  }

  void write(int count) {
    try (BalsaClient client =
        BalsaClient.connect(
            ALL.stream().map(name -> server(name).endpoint()).toArray(String[]::new))) {
      for (int i = 0; i < count; i++) {
        String value = new Random(++writes).ints(30).boxed().toList().toString();
        client.kv().put(Put.of("k" + writes, value).idempotent()).await();
      }
    }
  }

  Path data(String name) {
    return directory.resolve(name);
  }

  /** The files of a member whose paths match, the largest first. */
  List<Path> files(String name, String pattern) {
    Path member = data(name).resolve("member");
    return Stream.of(member, member.resolve("wal"), member.resolve("store"))
        .filter(Files::exists)
        .flatMap(each -> Stream.of(each.toFile().listFiles(File::isFile)))
        .map(File::toPath)
        .filter(file -> file.toString().matches(pattern))
        .sorted(Comparator.comparingLong((Path file) -> -file.toFile().length()))
        .toList();
  }

  /** Defragments first, because a table that is still being written is not verified. */
  Path largestFinishedTable(String name) {
    Eventually.until(
        "every write", () -> server(name).memberApi().reads().view().keyCount() == writes);
    CompletableFuture<Throwable> outcome = new CompletableFuture<>();
    server(name).memberApi().maintenance().defragmentFully(outcome::complete);
    assertNull(outcome.join());
    return files(name, ".*\\.sst").get(0);
  }

  void startAgain(String name) {
    start(name, ALL.indexOf(name));
  }

  String leaderName() {
    Eventually.until(
        "a leader", () -> ALL.stream().anyMatch(name -> cluster(name).status().leader()));
    return ALL.stream().filter(name -> cluster(name).status().leader()).findAny().orElse("a");
  }

  String follower() {
    return ALL.get((ALL.indexOf(leaderName()) + 1) % ALL.size());
  }

  Throwable verify(String name) {
    CompletableFuture<Throwable> outcome = new CompletableFuture<>();
    server(name).memberApi().maintenance().damage().verify(outcome::complete);
    return outcome.join();
  }

  /** Does what the main class does when a member stops by itself. */
  void restartAfterDamage(String name) {
    Eventually.until(name + " to stop", server(name)::hasEnded);
    Throwable cause = server(name).failure().toCompletableFuture().join();
    assertTrue(DataDamagedException.in(cause).isPresent(), cause::toString);
    startAgain(name);
  }

  /** Waits for three voters with every write and equal hashes. */
  void awaitFullStrength() {
    awaitVoters("a", "b", "c");
    write(3);
    Eventually.until(
        "equal data",
        () -> {
          List<HashKv> hashes =
              ALL.stream().map(name -> server(name).memberApi().reads().view().hashKv(0)).toList();
          return hashes.stream().distinct().count() == 1;
        });
    assertEquals(writes, server("a").memberApi().reads().view().keyCount());
  }

  void assertRebuilt(String name, long formerId) {
    assertNotEquals(formerId, cluster(name).memberId());
    assertEquals(List.of("removed-damaged"), copies(name));
  }

  List<String> copies(String name) {
    return Stream.of(data(name).toFile().list()).filter(each -> each.contains("remov")).toList();
  }

  String status(String name) {
    CompletableFuture<ClusterStatus> status = new CompletableFuture<>();
    server(name).memberApi().membership().queryClusterStatus(status::complete);
    return status.join().toString();
  }

  void awaitStatus(String name, String words) {
    Eventually.until(
        "the status to say " + words,
        () -> server(name).hasEnded() || status(name).contains(words));
    assertFalse(server(name).hasEnded(), name + " has stopped");
  }

  void damageWhileRunning(String name) throws Exception {
    FLIPPED_BYTE.inflict(largestFinishedTable(name));
    assertInstanceOf(DataDamagedException.class, verify(name));
  }

  /** Waits until these are the members, all of them healthy and with every write. */
  void awaitHealthy(String... names) {
    for (String name : names) {
      Eventually.until(
          name + " to be healthy",
          () -> {
            String status = status(name);
            return cluster(name).members().size() == names.length
                && server(name).memberApi().reads().view().keyCount() == writes
                && status.lines().filter(line -> line.contains("\"healthy\"")).count()
                    == names.length
                && !status.contains("alarm: true");
          });
    }
    put(names[0], "writable");
  }

  /** Damages a and b while the quorum needs them, so that neither stops before the other knows. */
  void damageTwoWhileRunning() throws Exception {
    kill("c");
    damageWhileRunning("a");
    damageWhileRunning("b");
    startAgain("c");
  }
}
