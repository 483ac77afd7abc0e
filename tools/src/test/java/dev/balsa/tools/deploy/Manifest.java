package dev.balsa.tools.deploy;

import dev.balsa.server.config.CommandLine;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** The Kubernetes objects of one cluster, as parsed YAML. */
record Manifest(List<Map<String, Object>> objects) {

  List<Map<String, Object>> ofKind(String kind) {
    return objects.stream().filter(each -> kind.equals(each.get("kind"))).toList();
  }

  Map<String, Object> podSpec() {
    return map(ofKind("StatefulSet").get(0), "spec.template.spec");
  }

  Map<String, Object> container() {
    return map(((List<?>) podSpec().get("containers")).get(0), "");
  }

  /** The variables that the kubelet gives a pod in the namespace "default". */
  Map<String, String> variables(String pod) {
    Map<String, String> variables = new TreeMap<>();
    map(ofKind("ConfigMap").get(0), "data").forEach((k, v) -> variables.put(k, (String) v));
    for (Object each : (List<?>) container().get("env")) {
      if (value(each, "value") instanceof String text) {
        variables.put(
            text(each, "name"),
            text.replace("$(POD_NAME)", pod).replace("$(POD_NAMESPACE)", "default"));
      }
    }
    return variables;
  }

  CommandLine commandLine(String pod) {
    return CommandLine.parse(List.of(), variables(pod));
  }

  static String text(Object root, String path) {
    return (String) value(root, path);
  }

  @SuppressWarnings("unchecked") // these YAML maps have string keys
  static Map<String, Object> map(Object root, String path) {
    return (Map<String, Object>) value(root, path);
  }

  static Object value(Object root, String path) {
    Object at = root;
    for (String key : path.isEmpty() ? new String[0] : path.split("\\.", -1)) {
      at = ((Map<?, ?>) at).get(key);
    }
    return at;
  }

  static List<Map<String, Object>> documentsIn(String text) {
    List<Map<String, Object>> documents = new ArrayList<>();
    LoadSettings settings = LoadSettings.builder().build();
    new Load(settings).loadAllFromString(text).forEach(each -> documents.add(map(each, "")));
    return documents;
  }
}
