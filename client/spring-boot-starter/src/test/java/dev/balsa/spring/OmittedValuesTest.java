package dev.balsa.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.annotation.JsonFilter;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import dev.balsa.client.BalsaClient;
import dev.balsa.client.SharedMap;
import dev.balsa.embedded.EmbeddedBalsa;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.Banner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.autoconfigure.json.AutoConfigureJson;
import org.springframework.context.ConfigurableApplicationContext;

/** What {@link JsonMaps} stores reads back, whatever the application's mapper omits. */
public class OmittedValuesTest {

  private static EmbeddedBalsa balsa;
  private static ConfigurableApplicationContext plain;
  private static JsonMaps maps;
  private static BalsaClient client;

  @BeforeAll
  static void start() {
    balsa = EmbeddedBalsa.start();
    client = balsa.client();
    plain = application("always");
    maps = new JsonMaps(plain);
  }

  @AfterAll
  static void stop() {
    plain.close();
    balsa.close();
  }

  private static ConfigurableApplicationContext application(String inclusion) {
    return new SpringApplicationBuilder(JsonOnly.class)
        .web(WebApplicationType.NONE)
        .bannerMode(Banner.Mode.OFF)
        .run("--spring.jackson.default-property-inclusion=" + inclusion);
  }

  static class Settings {
    public String theme = "dark";
    public List<String> tags;
    public Map<String, String> labels = new HashMap<>();

    @JsonInclude(JsonInclude.Include.NON_DEFAULT)
    public int limit = 10;

    @JsonInclude(JsonInclude.Include.NON_EMPTY)
    public String title = "untitled";

    private String owner;

    public String getOwner() {
      return owner;
    }

    public void setOwner(String owner) {
      this.owner = owner;
    }
  }

  @JsonFilter("forHttp")
  record Sparse(String name, List<String> tags) {}

  @ParameterizedTest
  @ValueSource(strings = {"non_null", "non_absent", "non_empty", "non_default"})
  void aValueThatTheMapperWouldOmitReadsBack(String inclusion) {
    try (var app = application(inclusion)) {
      JsonMaps omitting = new JsonMaps(app);
      SharedMap<Settings> all = client.kv().map("settings/", omitting.codec(Settings.class));
      all.put("1", new Settings()).await();
      all.compute(
              "1",
              (id, it) -> {
                it.theme = null;
                it.tags = List.of();
                it.labels.put("none", null);
                it.limit = 0;
                it.title = "";
                return it;
              })
          .await();
      Settings read = all.asMap().get("1");
      assertEquals(
          Arrays.asList(null, List.of(), Collections.singletonMap("none", null), 0, "", null),
          Arrays.asList(read.theme, read.tags, read.labels, read.limit, read.title, read.owner));

      SharedMap<Sparse> sparse = client.kv().map("sparse/", omitting.codec(Sparse.class));
      assertEquals(
          "{\"name\":null,\"tags\":[]}", sparse.encode("1", new Sparse(null, List.of())).utf8());
    }
  }

  @AutoConfigureJson
  static class JsonOnly {}

  @JsonInclude(JsonInclude.Include.NON_NULL)
  static class Note {
    public final String title;
    private String text;

    Note(@JsonProperty("title") String title) {
      this.title = title;
    }

    public String getText() {
      return text;
    }

    public void setText(String text) {
      this.text = text.strip();
    }
  }

  @Test
  void aNullThatItsSetterRefusesIsNotStored() {
    SharedMap<Note> notes = client.kv().map("a/", maps.codec(Note.class));
    String message =
        assertThrows(IllegalArgumentException.class, () -> notes.put("1", new Note("a")))
            .getMessage();
    assertTrue(message.contains("is not readable"), message);
    assertEquals(0, notes.count().await());
  }
}
