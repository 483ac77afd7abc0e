package dev.balsa.embedded;

/**
 * The name and the addresses of a member.
 *
 * @param name its name
 * @param clientUrl where clients connect; only a name for clients in this JVM if no port is open
 * @param peerUrl the URL from which the member's id is derived; nothing listens there
 */
record Addresses(String name, String clientUrl, String peerUrl) {

  /**
   * Returns the addresses of a member.
   *
   * @param number of the member, from 1
   * @param clientPort 0 if no port is open
   * @param scheme of the client port, http or https
   */
  static Addresses of(int number, int clientPort, String scheme) {
    String name = nameOf(number);
    return new Addresses(
        name,
        clientPort == 0 ? "http://" + name + ".balsa:2379" : scheme + "://127.0.0.1:" + clientPort,
        "http://" + name + ".balsa:2380");
  }

  /** Returns the name of the member with this number, from 1. */
  static String nameOf(int number) {
    return "m" + number;
  }
}
