package dev.balsa.embedded;

import java.util.Map;

/**
 * What to do about a member that waits for others, in the terms of its application.
 *
 * @param spring whether the application has Balsa's starter
 * @param kubernetes whether it runs in a pod
 */
record AdviceText(boolean spring, boolean kubernetes) {

  private static final String STARTER = "dev/balsa/spring/BalsaProperties.class";

  static AdviceText of(ClassLoader application, Map<String, String> variables) {
    return new AdviceText(
        application.getResource(STARTER) != null, variables.containsKey("KUBERNETES_SERVICE_HOST"));
  }

  /**
   * @param hasData a member that has data cannot run alone
   * @param async whether the start runs in the background already
   */
  String forStart(boolean hasData, boolean async) {
    return (hasData ? majority() : alone() + together())
        + service()
        + (async ? "" : inTheBackground());
  }

  private String alone() {
    return "To run one instance alone, use join(\"127.0.0.1\").voters(1)"
        + inSpring(
            "balsa.embedded.join=127.0.0.1 and balsa.embedded.voters=1, or @WithBalsa in a test")
        + ". Instances whose directories do not outlast them need temporaryDirectory(). ";
  }

  private String together() {
    return "Instances must start in parallel and find each other before they are ready";
  }

  private static String majority() {
    return "A member of a cluster is ready only when it reaches a majority of the voters and has"
        + " caught up with them";
  }

  private String service() {
    return kubernetes ? ": set publishNotReadyAddresses: true in the headless Service." : ".";
  }

  private String inTheBackground() {
    return " Use startAsync()"
        + inSpring("balsa.embedded.async=true")
        + " to answer probes meanwhile.";
  }

  private String inSpring(String properties) {
    return spring ? " (Spring Boot: " + properties + ")" : "";
  }
}
