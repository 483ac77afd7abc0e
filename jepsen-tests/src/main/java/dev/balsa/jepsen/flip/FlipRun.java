package dev.balsa.jepsen.flip;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.LongConsumer;

/** Changes the bytes of an image, each in a separate copy, and counts the results. */
final class FlipRun {

  private static final int MASKS = 255;

  /**
   * Generous, because other programs may be busy; an idle machine needs less than a tenth of it.
   */
  private static final long TIMEOUT_SECONDS = 120;

  private final DataDirectoryFixture image;
  private final Path trial;
  private final String classPath;
  private final Random random;

  FlipRun(DataDirectoryFixture image, String classPath, long seed) {
    this.classPath = classPath;
    this.image = image;
    this.trial = image.directory().resolveSibling("trial");
    this.random = new Random(seed);
  }

  /** Every byte of every file once; the seed determines the changed bits. */
  List<FlippedByte> everyByte() throws IOException {
    List<FlippedByte> all = new ArrayList<>();
    for (Path file : DataDirectoryFixture.files(image.directory())) {
      Path name = image.directory().relativize(file);
      long size = Files.size(file);
      for (long offset = 0; offset < size; offset++) {
        all.add(new FlippedByte(name, offset, 1 + random.nextInt(MASKS)));
      }
    }
    return all;
  }

  /** A random sample of the bytes that a start may read, determined by the seed. */
  List<FlippedByte> sample(int count) throws IOException {
    List<FlippedByte> all = new ArrayList<>(everyByte());
    all.removeIf(FlippedByte::isUnread);
    Collections.shuffle(all, random);
    return all.subList(0, Math.min(count, all.size()));
  }

  /**
   * @param progress receives the number of completed trials
   */
  Tally run(List<FlippedByte> bytes, LongConsumer progress)
      throws IOException, InterruptedException {
    Tally tally = new Tally();
    long done = 0;
    try (WatchedWorker worker = new WatchedWorker(image, trial, classPath, TIMEOUT_SECONDS)) {
      for (FlippedByte each : bytes) {
        tally.add(each, worker.flip(each));
        progress.accept(++done);
      }
    }
    return tally;
  }
}
