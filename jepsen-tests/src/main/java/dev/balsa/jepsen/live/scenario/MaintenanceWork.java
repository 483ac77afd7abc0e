package dev.balsa.jepsen.live.scenario;

import com.google.protobuf.ByteString;
import dev.balsa.api.CompactionRequest;
import dev.balsa.api.DefragmentRequest;
import dev.balsa.api.KVGrpc;
import dev.balsa.api.MaintenanceGrpc;
import dev.balsa.api.SnapshotRequest;
import dev.balsa.api.SnapshotResponse;
import dev.balsa.jepsen.history.ApiResponseConverter;
import dev.balsa.jepsen.history.HistoryRecorder;
import dev.balsa.jepsen.history.Request;
import dev.balsa.jepsen.live.client.Admin;
import dev.balsa.programs.ServerProcess;
import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Iterator;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Maintenance work during which a member is killed: at a random time within the duration of an
 * undisturbed run. Afterwards the member must serve the same with its saved key index as after
 * reading its whole history.
 */
enum MaintenanceWork {
  /** A compaction; ends when the data has been removed. */
  COMPACTION,
  /** A snapshot, streamed to a client. */
  SNAPSHOT,
  DEFRAG,
  /** Alternating compactions and defragmentations. */
  TURNS,
  /** A graceful stop, which saves the key index. */
  INDEX;

  private static final int TURNS_TAKEN = 4;
  private static final int SHA_256_BYTES = 32;

  /** Enough changes for a stop to save the key index. */
  private static final int CHANGES = 12_000;

  /** Kills the member once and checks the result. */
  void killAmid(ScenarioRun run, int member) throws IOException, InterruptedException {
    ServerProcess process = run.cluster.process(member);
    run.change(member, CHANGES);
    long began = System.nanoTime();
    work(run, member);
    long nanos = System.nanoTime() - began;
    if (!process.isAlive()) {
      run.restartMember(member);
    }
    run.change(member, CHANGES);
    run.fault("killed amid " + name().toLowerCase(Locale.ROOT), "member " + member);
    CompletableFuture<Boolean> whole = CompletableFuture.supplyAsync(() -> isDone(run, member));
    TimeUnit.NANOSECONDS.sleep((long) (nanos * run.random.nextDouble()));
    process.kill();
    run.report(
        whole.join()
            ? "the operation finished before the kill"
            : "the kill interrupted the operation");
    run.withoutCompactions(underLoad -> compare(underLoad, member));
  }

  private boolean isDone(ScenarioRun run, int member) {
    try {
      work(run, member);
      return this != INDEX; // a killed stop reports no error
    } catch (StatusRuntimeException gone) {
      return false;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Runs the work to its end. */
  private void work(ScenarioRun run, int member) throws IOException {
    Channel channel = run.administrators.channel(member);
    long revision = run.admin.revision(member, true);
    switch (this) {
      case COMPACTION -> compact(run, member, revision - 1, true);
      case DEFRAG -> defragment(channel);
      case TURNS -> {
        for (int turn = TURNS_TAKEN; turn > 0; turn--) {
          compact(run, member, revision - turn, false);
          defragment(channel);
        }
      }
      case SNAPSHOT -> {
        Path file = run.cluster.directory().resolve("snapshot.db");
        snapshot(channel, file);
        requireComplete(file);
      }
      case INDEX -> run.cluster.process(member).terminate();
    }
  }

  private static void compact(ScenarioRun run, int member, long revision, boolean physical) {
    HistoryRecorder.Call call =
        run.journal().recorder().invoke(0, "m" + member, new Request.Compact(revision));
    CompactionRequest request =
        CompactionRequest.newBuilder().setRevision(revision).setPhysical(physical).build();
    call.answered(
        ApiResponseConverter.reply(
            KVGrpc.newBlockingStub(run.administrators.channel(member)).compact(request)));
  }

  private static void defragment(Channel channel) {
    DefragmentRequest everything = DefragmentRequest.getDefaultInstance();
    var unused = MaintenanceGrpc.newBlockingStub(channel).defragment(everything);
  }

  static void snapshot(Channel channel, Path file) throws IOException {
    Iterator<SnapshotResponse> parts =
        MaintenanceGrpc.newBlockingStub(channel).snapshot(SnapshotRequest.getDefaultInstance());
    try (OutputStream out = Files.newOutputStream(file)) {
      while (parts.hasNext()) {
        ByteString blob = parts.next().getBlob();
        blob.writeTo(out);
      }
    }
  }

  /** Checks that a stream without an error was complete, including the checksum. */
  private static void requireComplete(Path file) throws IOException {
    byte[] all = Files.readAllBytes(file);
    int content = Math.max(0, all.length - SHA_256_BYTES);
    try {
      MessageDigest sha = MessageDigest.getInstance("SHA-256");
      sha.update(all, 0, content);
      if (!Arrays.equals(sha.digest(), Arrays.copyOfRange(all, content, all.length))) {
        throw new AssertionError(
            "a snapshot of " + all.length + " bytes ended without an error but is incomplete");
      }
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java has SHA-256", e);
    }
  }

  /** Checks that the member serves the same with the saved index as with the whole history. */
  private static void compare(ScenarioRun run, int member)
      throws IOException, InterruptedException {
    ServerProcess process = run.cluster.process(member);
    Path index = run.cluster.data(member).resolve("member").resolve("store").resolve("key-index");
    double withIndex = start(run, member);
    boolean used = process.log().contains("loaded the key index");
    long revision = run.admin.revision(member, true);
    String first = describeState(run.admin, member, revision);
    process.kill();
    Files.deleteIfExists(index);
    double whole = start(run, member);
    String second = describeState(run.admin, member, revision);
    if (!first.equals(second)) {
      run.journal().violation("from the index: " + first + "\nfrom the history: " + second);
    }
    process.terminate(); // saves an index, which is behind the log after the next kill
    double afterStop = start(run, member);
    run.report(
        String.format(
            Locale.ROOT,
            "index %s, start %.2f s; whole history %.2f s; after a stop %.2f s",
            used ? "used" : "not used",
            withIndex,
            whole,
            afterStop));
  }

  private static double start(ScenarioRun run, int member)
      throws IOException, InterruptedException {
    long began = System.nanoTime();
    run.cluster.process(member).start();
    double seconds = (System.nanoTime() - began) / 1e9;
    run.awaitCaughtUp(member);
    return seconds;
  }

  /** What a member serves at a revision, on one line. */
  static String describeState(Admin admin, int member, long revision) {
    return String.format(
        Locale.ROOT,
        "revision %d, hash %08x, digest %08x",
        revision,
        admin.hash(member, revision).getHash(),
        admin.contents(member, revision).hashCode());
  }
}
