package dev.balsa.server.config;

/** Settings that Balsa makes for itself. They have no flags, and may change in any release. */
public final class DerivedSettings {

  private DerivedSettings() {}

  /** On for an embedded member whose listen URLs have an address that the application left open. */
  public static final Setting<Boolean> LISTEN_ADDRESS =
      Setting.off(
          "balsa-derived-listen-address",
          "The host of the listen URLs was derived from the join list, and is again at each start.");

  /** Set for embedded members, which divide one memory budget among them. */
  public static final Setting<Long> EMBEDDED_MEMBERS =
      Setting.of(
          "balsa-derived-embedded-members",
          ValueTypes.count(),
          "0",
          "The number of members that the application has started together.");
}
