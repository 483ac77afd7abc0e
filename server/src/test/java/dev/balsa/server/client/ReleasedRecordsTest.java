package dev.balsa.server.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.gson.annotations.SerializedName;
import dev.balsa.client.BalsaClient;
import dev.balsa.client.SharedMap;
import dev.balsa.embedded.EmbeddedBalsa;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * The records that a release has stored read back equal, and this one stores the same text, so that
 * instances of both can share a map. The file has a line for each sample, as 0.3.0 stored it. The
 * golden files of {@link RecordFormatTest} are of that release, too, and have all scalars.
 */
class ReleasedRecordsTest {

  private static final Path STORED = Path.of("src/test/resources/releases/55b16dd78-records.txt");

  enum Size {
    SMALL,
    @SerializedName("xl")
    LARGE
  }

  record Box<T>(T content) {}

  record Containers(
      List<String> list,
      Set<Size> set,
      Map<Integer, List<Box<Long>>> byNumber,
      Map<Size, Box<LocalDate>> bySize,
      Optional<String> present,
      Optional<String> empty) {}

  /** A plain class, with arrays. */
  static final class Plain {
    byte[] bytes;
    String[] words;

    @Override
    public boolean equals(Object other) {
      return other instanceof Plain that
          && Arrays.equals(bytes, that.bytes)
          && Arrays.equals(words, that.words);
    }

    @Override
    public int hashCode() {
      return Arrays.hashCode(bytes);
    }
  }

  private static List<Object> samples() {
    Plain plain = new Plain();
    plain.bytes = new byte[] {0, -1, 127};
    plain.words = new String[] {"a", null};
    return List.of(
        new Containers(
            Arrays.asList("a", null),
            Set.of(Size.SMALL),
            Map.of(7, List.of(new Box<>(8L))),
            Map.of(Size.LARGE, new Box<>(LocalDate.of(2026, 3, 29))),
            Optional.of("here"),
            Optional.empty()),
        plain);
  }

  @Test
  void theRecordsOfTheLastReleaseReadBackAndAreStoredAlike() throws IOException {
    List<String> released = Files.readAllLines(STORED);
    try (EmbeddedBalsa balsa = EmbeddedBalsa.builder().start()) {
      BalsaClient client = balsa.client();
      for (int i = 0; i < released.size(); i++) {
        Object sample = samples().get(i);
        client.kv().put("released/" + i, released.get(i)).await();
        var read = client.kv().map("released/", sample.getClass()).get("" + i).await();
        assertEquals(Optional.of(sample), read);
        assertEquals(released.get(i), stored(client, sample.getClass(), sample));
      }
    }
    assertEquals(samples().size(), released.size());
  }

  private static <V> String stored(BalsaClient client, Class<V> type, Object sample) {
    String prefix = type.getSimpleName() + "/";
    SharedMap<V> map = client.kv().map(prefix, type);
    map.put("id", type.cast(sample)).await();
    return client.kv().get(prefix + "id").await().orElseThrow().valueText();
  }

  /** Prints the samples as the release on the class path stores them. */
  public static void main(String[] args) {
    try (EmbeddedBalsa balsa = EmbeddedBalsa.builder().start()) {
      samples().forEach(each -> System.out.println(stored(balsa.client(), each.getClass(), each)));
    }
  }
}
