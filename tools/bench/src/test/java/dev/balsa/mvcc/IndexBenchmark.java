package dev.balsa.mvcc;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;

/** Measures random reads and updates of a full key index. */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class IndexBenchmark {
  private static final int ORDER = 1 << 16;
  private static final int BATCH = 64;

  @Param({"10000", "1000000"})
  public int keys;

  private final byte[][] requested = new byte[ORDER][];
  private final Random random = new Random(1);
  private KeyIndex index;
  private IndexSnapshot snapshot;
  private long revision;
  private int at;

  /** Fills the index. Updates extend histories, so each iteration needs a new index. */
  @Setup(Level.Iteration)
  public void fill() {
    index = new KeyIndex();
    revision = 1;
    for (int i = 0; i < keys; i++) {
      index.put(key(i), ++revision, 0);
    }
    for (int i = 0; i < ORDER; i++) {
      requested[i] = key(random.nextInt(keys));
    }
    snapshot = index.snapshot();
  }

  private static byte[] key(int number) {
    return "/registry/pods/default/%010d".formatted(number).getBytes(UTF_8);
  }

  private byte[] next() {
    return requested[at++ & (ORDER - 1)];
  }

  /** Looks up the newest entry of a key. */
  @Benchmark
  public long lookup() {
    KeyHistory history = snapshot.get(next());
    return history.main(history.size() - 1);
  }

  /** Adds a version to a key; published to readers after each batch of 64, as in the store. */
  @Benchmark
  public KeyHistory update() {
    KeyHistory after = index.put(next(), ++revision, 0);
    if (revision % BATCH == 0) {
      snapshot = index.snapshot();
    }
    return after;
  }

  /** Adds a new key between existing ones; the index grows. */
  @Benchmark
  public KeyHistory insert() {
    byte[] near = next();
    byte[] key = java.util.Arrays.copyOf(near, near.length + Long.BYTES);
    java.nio.ByteBuffer.wrap(key).putLong(near.length, ++revision);
    KeyHistory after = index.put(key, revision, 0);
    if (revision % BATCH == 0) {
      snapshot = index.snapshot();
    }
    return after;
  }
}
