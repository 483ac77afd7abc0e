package dev.balsa.api;

/** Defaults for the Netty inside gRPC. For Balsa's own packages. */
public final class NettyDefaults {

  private static final String JFR_EVENTS = "io.grpc.netty.shaded.io.netty.jfr.enabled";

  private NettyDefaults() {}

  /**
   * Turns off Netty's events for the Flight Recorder, unless the application has set their
   * property. Even if nothing is recorded, they delay the first connection by up to 0.2 s. Call it
   * before Netty is first used.
   */
  public static void apply() {
    if (System.getProperty(JFR_EVENTS) == null) {
      System.setProperty(JFR_EVENTS, "false");
    }
  }
}
