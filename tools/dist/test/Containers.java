import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.StreamSupport;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/**
 * Extracts the containers of a Compose file or Kubernetes manifest to files that a shell can read:
 * {@code DIR/NAME.environment} with a variable per line, {@code DIR/NAME.command} with a word per
 * line, and {@code DIR/NAME.fields} with the runtime settings, named as in Compose.
 */
final class Containers {

  private static final String SELF = "$(POD_NAME)";

  private Containers() {}

  public static void main(String[] args) throws IOException {
    Load load = new Load(LoadSettings.builder().build());
    List<Map<?, ?>> documents =
        StreamSupport.stream(
                load.loadAllFromString(Files.readString(Path.of(args[0]))).spliterator(), false)
            .<Map<?, ?>>map(each -> (Map<?, ?>) each)
            .toList();
    if (documents.get(0).containsKey("services")) {
      services(documents.get(0), args[1]);
    } else {
      pods(ofKind(documents, "StatefulSet"), ofKind(documents, "ConfigMap"), args[1]);
    }
  }

  private static void services(Map<?, ?> file, String dir) throws IOException {
    for (Map.Entry<?, ?> each : in(file, "services").entrySet()) {
      Map<String, Object> service = merged(each.getValue());
      Map<String, Object> environment = merged(service.remove("environment"));
      write(dir, each.getKey(), environment, (List<?>) service.remove("command"), service);
    }
  }

  private static Map<?, ?> ofKind(List<Map<?, ?>> documents, String kind) {
    return documents.stream().filter(each -> kind.equals(each.get("kind"))).findFirst().get();
  }

  private static void pods(Map<?, ?> set, Map<?, ?> settings, String dir) throws IOException {
    Map<?, ?> pod = in(set, "spec", "template", "spec");
    Map<?, ?> container = (Map<?, ?>) ((List<?>) pod.get("containers")).get(0);
    Map<?, ?> rights = in(container, "securityContext");
    Map<?, ?> identity = in(pod, "securityContext");
    boolean temporary =
        ((List<?>) pod.get("volumes")).stream()
            .anyMatch(each -> ((Map<?, ?>) each).get("emptyDir") != null);
    boolean mounted =
        ((List<?>) container.get("volumeMounts")).stream()
            .anyMatch(each -> "/tmp".equals(((Map<?, ?>) each).get("mountPath")));
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("read_only", rights.get("readOnlyRootFilesystem"));
    fields.put("tmpfs", temporary && mounted ? List.of("/tmp") : List.of());
    fields.put("cap_drop", in(rights, "capabilities").get("drop"));
    fields.put("user", identity.get("runAsUser") + ":" + identity.get("runAsGroup"));
    fields.put("volume_group", identity.get("fsGroup"));
    String name = (String) in(set, "metadata").get("name");
    for (int i = 0; i < (Integer) in(set, "spec").get("replicas"); i++) {
      String self = name + "-" + i;
      Map<Object, Object> environment = new LinkedHashMap<>(in(settings, "data"));
      for (Object each : (List<?>) container.get("env")) {
        if (((Map<?, ?>) each).get("value") instanceof String value) {
          environment.put(
              ((Map<?, ?>) each).get("name"),
              value.replace(SELF, self).replace("$(POD_NAMESPACE)", "default"));
        }
      }
      write(dir, self, environment, (List<?>) container.get("command"), fields);
    }
  }

  private static Map<?, ?> in(Map<?, ?> map, String... path) {
    Map<?, ?> found = map;
    for (String step : path) {
      found = (Map<?, ?>) found.get(step);
    }
    return found;
  }

  private static void write(
      String dir, Object name, Map<?, ?> environment, List<?> command, Map<?, ?> fields)
      throws IOException {
    Files.write(Path.of(dir, name + ".environment"), lines(environment));
    Files.write(Path.of(dir, name + ".command"), command.stream().map(Object::toString).toList());
    Files.write(Path.of(dir, name + ".fields"), lines(fields));
  }

  private static List<String> lines(Map<?, ?> map) {
    List<String> lines = new ArrayList<>();
    map.forEach((key, value) -> lines.add(key + "=" + value));
    return lines;
  }

  /** Resolves YAML merge keys, which the parser leaves to its caller. */
  private static Map<String, Object> merged(Object map) {
    Map<String, Object> all = new LinkedHashMap<>();
    Map<?, ?> own = (Map<?, ?>) map;
    if (own.get("<<") instanceof Map<?, ?> other) {
      other.forEach((key, value) -> all.put((String) key, value));
    }
    own.forEach((key, value) -> all.put((String) key, value));
    all.remove("<<");
    return all;
  }
}
