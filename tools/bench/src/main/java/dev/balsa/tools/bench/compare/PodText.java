package dev.balsa.tools.bench.compare;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Values that resemble Kubernetes' pods: 9.5 KB of field names and values, of which all pods share
 * two thirds, those of one deployment share the rest, and 600 bytes are IDs of the pod's own.
 * Thread-safe.
 */
final class PodText {

  static final int BYTES = 9_500;

  private static final int DEPLOYMENTS = 200;
  private static final int WORDS = 150;
  private static final int IDS = 10;
  private static final int ID_BYTES = 30;

  private final List<byte[]> templates = new ArrayList<>();

  PodText() {
    SplittableRandom random = new SplittableRandom(1);
    List<String> words = new ArrayList<>();
    while (words.size() < WORDS) {
      StringBuilder word = new StringBuilder();
      random.ints(random.nextInt(4, 14), 'a', 'z' + 1).forEach(word::appendCodePoint);
      words.add(word.toString());
    }
    for (int deployment = 0; deployment < DEPLOYMENTS; deployment++) {
      StringBuilder text = new StringBuilder();
      for (int line = 0; text.length() < BYTES; line++) {
        SplittableRandom source = line % 3 == 0 ? random : new SplittableRandom(line);
        text.append("\"f:").append(words.get(source.nextInt(WORDS)));
        text.append("\":{\"name\":\"").append(words.get(source.nextInt(WORDS))).append("\"},");
      }
      templates.add(text.substring(0, BYTES).getBytes(StandardCharsets.US_ASCII));
    }
  }

  /** A version of a pod; no two are equal. */
  byte[] of(int pod, long version) {
    byte[] value = templates.get(pod % DEPLOYMENTS).clone();
    SplittableRandom random = new SplittableRandom(version * 1_000_000_007L + pod);
    byte[] id = new byte[ID_BYTES];
    for (int i = 0; i < IDS; i++) {
      random.nextBytes(id);
      byte[] hex = HexFormat.of().formatHex(id).getBytes(StandardCharsets.US_ASCII);
      System.arraycopy(hex, 0, value, i * (BYTES / IDS), hex.length);
    }
    return value;
  }
}
