package dev.balsa.api;

/** Defaults for the Netty inside gRPC. For Balsa's own packages. */
public final class NettyDefaults {

  private static final String JFR_EVENTS = "io.grpc.netty.shaded.io.netty.jfr.enabled";

  private static final String MACHINE_ID = "io.grpc.netty.shaded.io.netty.machineId";

  /** A locally administered MAC address. */
  private static final String ANY_MACHINE = "02:00:00:00:00:01";

  private NettyDefaults() {}

  /**
   * Turns off Netty's events for the Flight Recorder, unless the application has set their
   * property. Even if nothing is recorded, they delay the first connection by up to 0.2 s. Call it
   * before Netty is first used.
   *
   * <p>Likewise it sets a machine id: otherwise Netty looks for a MAC address and logs a warning if
   * the machine has none. The id is only one part of Netty's channel ids, whose other parts are
   * unique already.
   */
  public static void apply() {
    System.setProperty(JFR_EVENTS, System.getProperty(JFR_EVENTS, "false"));
    System.setProperty(MACHINE_ID, System.getProperty(MACHINE_ID, ANY_MACHINE));
  }
}
