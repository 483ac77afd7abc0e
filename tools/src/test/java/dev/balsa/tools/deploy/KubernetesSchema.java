package dev.balsa.tools.deploy;

import com.google.gson.Gson;
import java.lang.reflect.InvocationTargetException;
import java.util.Map;

/**
 * Kubernetes' own schema from its Java client: which fields objects have, which are required, and
 * their types. The API server refuses the same mistakes.
 *
 * <p>The classes are loaded by name, because a compiler would need the libraries of their
 * annotations.
 */
final class KubernetesSchema {

  private static final String MODELS = "io.kubernetes.client.openapi.models.";

  private static final Map<String, String> KINDS =
      Map.of(
          "v1 ConfigMap",
          "V1ConfigMap",
          "v1 Service",
          "V1Service",
          "networking.k8s.io/v1 NetworkPolicy",
          "V1NetworkPolicy",
          "policy/v1 PodDisruptionBudget",
          "V1PodDisruptionBudget",
          "apps/v1 Deployment",
          "V1Deployment",
          "apps/v1 StatefulSet",
          "V1StatefulSet");

  private KubernetesSchema() {}

  /** The first mistake in an object; empty if there is none. */
  static String mistakeOf(Map<String, Object> object) {
    String kind = object.get("apiVersion") + " " + object.get("kind");
    if (!KINDS.containsKey(kind)) {
      return "no such kind: " + kind;
    }
    try {
      Object unused =
          Class.forName(MODELS + KINDS.get(kind))
              .getMethod("fromJson", String.class)
              .invoke(null, new Gson().toJson(object));
      return "";
    } catch (InvocationTargetException e) {
      return kind + ": " + e.getCause().getMessage();
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }
}
