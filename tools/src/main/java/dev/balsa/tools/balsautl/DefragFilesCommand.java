package dev.balsa.tools.balsautl;

import dev.balsa.mvcc.Store;
import dev.balsa.tools.output.Program;
import dev.balsa.tools.output.Sizes;
import java.io.Closeable;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command {@code balsautl defrag}, like etcdutl's, which prints no sizes. */
@Command(
    name = "defrag",
    description =
        "Frees the disk space of compacted revisions in the data directory of a stopped"
            + " member. A running member does most of this automatically; use etcdctl defrag for"
            + " the rest.")
final class DefragFilesCommand implements Callable<Integer>, Program.Action {

  private static final long POLL_SECONDS = 1;

  @Option(names = "--data-dir", paramLabel = "DIR", required = true, description = "The directory.")
  private Path dataDir;

  @Mixin private StoppedMemberFlags flags;
  @Mixin private OutputFlags output;

  @Override
  public Integer call() throws IOException, InterruptedException {
    PrintWriter err = output.err();
    StoppedMemberDirectories member = flags.in(dataDir);
    Closeable lock = member.lockToChange();
    try (lock;
        Store store = member.openToChange(err)) {
      long before = store.sizeBytes();
      try (ProgressReporter progress =
          new ProgressReporter(err, "defragmenting", ProgressReporter.SECONDS, 0)) {
        await(merging(store), progress);
      }
      print(before, store.sizeBytes());
    }
    return 0;
  }

  private static CompletableFuture<Void> merging(Store store) {
    return CompletableFuture.runAsync(
        store::defragment, task -> new Thread(task, "balsautl-defrag").start());
  }

  private static void await(CompletableFuture<Void> work, ProgressReporter progress)
      throws InterruptedException {
    for (long seconds = POLL_SECONDS; ; seconds += POLL_SECONDS) {
      try {
        work.get(POLL_SECONDS, TimeUnit.SECONDS);
        return;
      } catch (TimeoutException stillRunning) {
        progress.accept(seconds);
      } catch (ExecutionException e) {
        throw e.getCause() instanceof RuntimeException failed
            ? failed
            : new CompletionException(e.getCause());
      }
    }
  }

  private void print(long before, long after) {
    output.print(
        new OutputFlags.Row()
            .put("DATA DIRECTORY", "dataDir", dataDir.toString())
            .put("SIZE BEFORE", "sizeBefore", before, Sizes.text(before))
            .put("SIZE AFTER", "sizeAfter", after, Sizes.text(after)));
  }
}
