package dev.balsa.tools.bench.wire;

/**
 * The status of a completed call.
 *
 * @param code gRPC's status code; 0 is OK
 */
public record Status(int code, String message) {
  static final int INTERNAL = 13;

  /** The connection was lost, or the server sent GOAWAY; gRPC's own codes are not negative. */
  static final int CONNECTION_LOST = -2;

  public static final Status OK = new Status(0, "");

  public boolean isOk() {
    return code == 0;
  }

  @Override
  public String toString() {
    return isOk() ? "OK" : message + " (code " + code + ")";
  }
}
