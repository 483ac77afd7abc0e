package dev.balsa.server.api.audit;

/**
 * The part of a line that is about the request, as it is kept until the call ends. The limits on
 * calls count requests, and escapes make a text up to six times as long. So if the text is much
 * longer than the request, the request is kept instead.
 *
 * @param length of the text
 */
record RequestFields(byte[] kept, boolean isText, int length) {
  private static final int MAX_EXCESS_BYTES = 1 << 10;

  /** The fields that a line has from a position on. */
  static RequestFields of(byte[] request, JsonLine line, int start) {
    int length = line.length() - start;
    boolean isText = length <= request.length + MAX_EXCESS_BYTES;
    return new RequestFields(isText ? line.toArray(start) : request, isText, length);
  }
}
