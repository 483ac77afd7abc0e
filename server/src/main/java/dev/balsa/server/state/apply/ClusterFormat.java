package dev.balsa.server.state.apply;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.balsa.server.state.command.FormatProto.RaiseFormat;
import dev.balsa.server.state.command.InternalRaftRequest;
import java.nio.charset.StandardCharsets;

/**
 * The cluster format: a number in the replicated state that says which {@link ClusterFeature}s are
 * in use, and so which releases can be members. Only a log entry raises it, and it never falls.
 *
 * <p>A new cluster raises it as soon as all its members have reported that they support it. An
 * upgraded cluster keeps its format, and with it the way back, until the operator finishes the
 * upgrade.
 */
public final class ClusterFormat {

  /** The format of a cluster that has never raised it. */
  public static final int FIRST = 1;

  /** The newest format that this release supports. */
  public static final int LATEST = 4;

  /** The record in {@code meta}, as decimal text; the first format has none. */
  public static final String RECORD = "balsaClusterFormat";

  private ClusterFormat() {}

  /** The body of a command of the kind {@link CommandKind#RAISE_FORMAT}. */
  public static byte[] command(int format) {
    return RaiseFormat.newBuilder().setFormat(format).build().toByteArray();
  }

  /** The request in a command of the kind {@link CommandKind#RAISE_FORMAT}. */
  public static RaiseFormat commandIn(InternalRaftRequest request)
      throws InvalidProtocolBufferException {
    return RaiseFormat.parseFrom(CommandKind.RAISE_FORMAT.ownBodyIn(request));
  }

  /**
   * Decodes the record.
   *
   * @param record null if the store has none
   * @throws IllegalArgumentException if it is damaged, or the format is too new
   */
  public static int decode(byte[] record) {
    if (record == null) {
      return FIRST;
    }
    String text = new String(record, StandardCharsets.US_ASCII);
    if (!text.matches("[1-9][0-9]{0,8}")) {
      throw new IllegalArgumentException("the record of the cluster format is damaged");
    }
    int format = Integer.parseInt(text);
    if (format > LATEST) {
      throw new IllegalArgumentException(tooNew("the data", format));
    }
    return format;
  }

  static byte[] encode(int format) {
    return Integer.toString(format).getBytes(StandardCharsets.US_ASCII);
  }

  /** The message for something that needs a newer release. */
  public static String tooNew(String subject, int format) {
    return "cluster format %d of %s is too new for this release, which supports up to %d: run a newer release"
        .formatted(format, subject, LATEST);
  }
}
