package dev.balsa.server.fuzz;

import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;

/**
 * The random choices of one case of a fuzz test. {@code -Dfuzz.scale} multiplies the number of
 * cases, and {@code -Dfuzz.seed} (a number, or {@code random}) chooses others.
 */
public record Fuzz(SplittableRandom random) {

  private static final byte[] EDGE_BYTES = {0, 1, 0x1f, 0x7f, (byte) 0x80, (byte) 0x81, -1};

  /** One case; it fails by throwing. */
  public interface Case {
    void run(Fuzz fuzz) throws Exception;
  }

  /** Runs that many cases, times the scale. A failure names the seed and the case. */
  public static void run(int cases, Case each) {
    String given = System.getProperty("fuzz.seed", "1");
    long seed = given.equals("random") ? new SplittableRandom().nextLong() : Long.parseLong(given);
    long count = cases * Long.getLong("fuzz.scale", 1);
    System.out.println(count + " cases with -Dfuzz.seed=" + seed);
    SplittableRandom seeds = new SplittableRandom(seed);
    for (long number = 1; number <= count; number++) {
      try {
        each.run(new Fuzz(seeds.split()));
      } catch (Exception | AssertionError | OutOfMemoryError | StackOverflowError e) {
        throw new AssertionError("case " + number + " with -Dfuzz.seed=" + seed + ": " + e, e);
      }
    }
  }

  /** A number from 0 to below the bound. */
  public int below(int bound) {
    return random.nextInt(bound);
  }

  /** True once in that many calls. */
  public boolean oneIn(int calls) {
    return below(calls) == 0;
  }

  /** One of the values. */
  public <T> T oneOf(List<T> values) {
    return values.get(below(values.size()));
  }

  /** Random bytes, up to that many. */
  public byte[] noise(int maxLength) {
    byte[] bytes = new byte[below(maxLength + 1)];
    random.nextBytes(bytes);
    return bytes;
  }

  /** A copy with one small change: a byte differs, or a piece is missing, repeated or new. */
  public byte[] mutate(byte[] bytes) {
    if (bytes.length == 0) {
      return noise(4);
    }
    int at = below(bytes.length);
    int end = Math.min(bytes.length, at + 1 + below(8));
    return switch (below(8)) {
      case 0, 1 -> splice(bytes, at, at + 1, (byte) (bytes[at] ^ (1 << below(Byte.SIZE))));
      case 2 -> splice(bytes, at, at + 1, EDGE_BYTES[below(EDGE_BYTES.length)]);
      case 3 -> splice(bytes, at, at + 1, (byte) (bytes[at] + (oneIn(2) ? 1 : -1)));
      case 4 -> splice(bytes, at, end);
      case 5 -> splice(bytes, at, at, Arrays.copyOfRange(bytes, at, end));
      case 6 -> splice(bytes, at, at, noise(10));
      default -> Arrays.copyOf(bytes, at);
    };
  }

  private static byte[] splice(byte[] bytes, int from, int to, byte... replacement) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.write(bytes, 0, from);
    out.writeBytes(replacement);
    out.write(bytes, to, bytes.length - to);
    return out.toByteArray();
  }
}
