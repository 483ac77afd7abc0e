package dev.balsa.spring.config.imports;

import dev.balsa.api.RedactedException;
import dev.balsa.client.Bytes;
import dev.balsa.client.KeyValue;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.env.PropertiesPropertySourceLoader;
import org.springframework.boot.env.PropertySourceLoader;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.boot.origin.Origin;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.Profiles;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.ByteArrayResource;

/**
 * The properties in a range of keys at one revision.
 *
 * @param files the content of keys that are files, by key
 * @param origins the key that each property comes from
 * @param profiles select the documents of a file; null until Spring Boot has determined them
 * @param names the same array as long as nothing changes, which is how Spring notices changes
 */
record Properties(
    long revision,
    Map<String, StoredFile> files,
    Map<String, Object> values,
    Map<String, Origin> origins,
    Supplier<org.springframework.boot.context.config.Profiles> profiles,
    String[] names) {

  private static final ConfigurationPropertyName ON_PROFILE =
      ConfigurationPropertyName.of("spring.config.activate.on-profile");

  private static final System.Logger LOG = System.getLogger(Properties.class.getName());

  /**
   * Content of a key, parsed when the key was last modified.
   *
   * @param malformed whether the documents are those of an earlier value
   */
  record StoredFile(KeyValue source, List<Document> documents, boolean malformed) {}

  /**
   * A document of a file. Later documents override earlier ones.
   *
   * @param onProfile the profiles for which it applies; null for all
   */
  record Document(Profiles onProfile, Map<String, Object> content) {}

  /** Where a property comes from, as Spring Boot shows it in messages and in the actuator. */
  record StoreKey(String key) implements Origin {
    @Override
    public String toString() {
      return "the key " + key;
    }
  }

  /**
   * Returns the properties at a later revision.
   *
   * @param strict whether a malformed file throws; else it is logged, and keeps its earlier content
   */
  Properties next(String prefix, long at, NavigableMap<Bytes, KeyValue> kvs, boolean strict) {
    Map<String, StoredFile> nextFiles = new HashMap<>();
    Map<String, Object> nextValues = new LinkedHashMap<>();
    Map<String, Origin> nextOrigins = new HashMap<>();
    for (KeyValue kv : kvs.values()) {
      String name = kv.keyText().substring(prefix.length());
      Map<String, Object> content = Map.of();
      PropertySourceLoader loader = loader(name);
      if (loader != null) {
        StoredFile file = read(loader, kv, strict);
        nextFiles.put(kv.keyText(), file);
        content = applicable(file);
      } else if (!name.isEmpty()) {
        content = Map.of(name.replace('/', '.'), kv.valueText());
      }
      nextValues.putAll(content);
      Origin key = new StoreKey(kv.keyText());
      content.keySet().forEach(each -> nextOrigins.put(each, key));
    }
    boolean same = nextValues.equals(values);
    String[] nextNames = same ? names : nextValues.keySet().toArray(String[]::new);
    return new Properties(
        at, nextFiles, same ? values : nextValues, nextOrigins, profiles, nextNames);
  }

  private Map<String, Object> applicable(StoredFile file) {
    Map<String, Object> content = new LinkedHashMap<>();
    file.documents().stream().filter(this::applies).forEach(each -> content.putAll(each.content()));
    return content;
  }

  private boolean applies(Document document) {
    var known = profiles.get();
    Profiles wanted = document.onProfile();
    return wanted == null || (known != null && wanted.matches(known::isAccepted));
  }

  /** The keys of files that could not be parsed. */
  Stream<String> malformedKeys() {
    return files.values().stream()
        .filter(StoredFile::malformed)
        .map(file -> file.source().keyText());
  }

  /** The names of properties that were added, changed or removed in a later version. */
  static <K> Set<K> differences(Map<K, ?> values, Map<K, ?> later) {
    Set<K> found = new LinkedHashSet<>(values.keySet());
    found.addAll(later.keySet());
    found.removeIf(name -> Objects.equals(values.get(name), later.get(name)));
    return found;
  }

  private static PropertySourceLoader loader(String name) {
    if (name.endsWith(".yaml") || name.endsWith(".yml")) {
      return new YamlPropertySourceLoader();
    }
    return name.endsWith(".properties") ? new PropertiesPropertySourceLoader() : null;
  }

  private StoredFile read(PropertySourceLoader loader, KeyValue kv, boolean strict) {
    StoredFile before = files.get(kv.keyText());
    if (before != null && before.source().equals(kv)) {
      return before;
    }
    try {
      return new StoredFile(kv, parse(loader, kv), false);
    } catch (IOException | RuntimeException e) {
      RedactedException cause = new RedactedException(e);
      String reason =
          "cannot parse the value of key "
              + kv.keyText()
              + " as a configuration file: "
              + cause.getMessage();
      if (strict) {
        throw new IllegalArgumentException(reason, cause);
      }
      LOG.log(System.Logger.Level.ERROR, "keeping the previous properties: " + reason);
      return new StoredFile(kv, before == null ? List.of() : before.documents(), true);
    }
  }

  private static List<Document> parse(PropertySourceLoader loader, KeyValue kv) throws IOException {
    List<Document> documents = new ArrayList<>();
    byte[] file =
        loader instanceof PropertiesPropertySourceLoader
            ? asLatin1(kv.value())
            : kv.value().toByteArray();
    for (PropertySource<?> document : loader.load(kv.keyText(), new ByteArrayResource(file))) {
      Map<String, Object> content = new LinkedHashMap<>();
      for (String name : ((EnumerablePropertySource<?>) document).getPropertyNames()) {
        // Spring Boot would apply this condition to all properties under the prefix.
        if (!ON_PROFILE.isAncestorOf(ConfigurationPropertyName.adapt(name + ".0", '.'))) {
          content.put(name, document.getProperty(name));
        }
      }
      documents.add(new Document(onProfile(document), content));
    }
    return documents;
  }

  /**
   * Spring Boot reads a properties file as ISO 8859-1, so other characters need escapes. A file
   * that is not UTF-8 stays as it is, as with a resource bundle.
   */
  private static byte[] asLatin1(Bytes file) {
    if (!file.toByteString().isValidUtf8()) {
      return file.toByteArray();
    }
    StringBuilder escaped = new StringBuilder();
    boolean afterBackslash = false;
    for (char each : file.utf8().replaceFirst("^\uFEFF", "").toCharArray()) {
      if (each < 0x80) {
        escaped.append(each);
      } else {
        escaped.append(afterBackslash ? "u" : "\\u").append(HexFormat.of().toHexDigits(each));
      }
      afterBackslash = each == '\\' && !afterBackslash;
    }
    return escaped.toString().getBytes(StandardCharsets.ISO_8859_1);
  }

  /** A malformed expression throws, which makes the file malformed. */
  private static Profiles onProfile(PropertySource<?> document) {
    return new Binder(ConfigurationPropertySource.from(document))
        .bind(ON_PROFILE, Bindable.of(String[].class))
        .map(wanted -> wanted.length == 0 ? null : Profiles.of(wanted))
        .orElse(null);
  }
}
