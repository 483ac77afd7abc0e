package dev.balsa.server.api.wire;

/** Parses gRPC's {@code grpc-timeout} header: up to eight digits and a unit, such as 250m. */
public final class GrpcTimeout {

  private static final int MAX_DIGITS = 8;

  private GrpcTimeout() {}

  /** The timeout in nanoseconds; negative if the text is not valid. */
  public static long nanosOf(CharSequence timeout) {
    int digits = timeout.length() - 1;
    if (digits < 1 || digits > MAX_DIGITS) {
      return -1;
    }
    long value = 0;
    for (int i = 0; i < digits; i++) {
      int digit = timeout.charAt(i) - '0';
      if (digit < 0 || digit > 9) {
        return -1;
      }
      value = 10 * value + digit;
    }
    return switch (timeout.charAt(digits)) {
      case 'n' -> value;
      case 'u' -> value * 1_000;
      case 'm' -> value * 1_000_000;
      case 'S' -> value * 1_000_000_000;
      case 'M' -> value * 60_000_000_000L;
      case 'H' -> Math.min(value, 1_000_000) * 3_600_000_000_000L; // more than a century
      default -> -1;
    };
  }
}
