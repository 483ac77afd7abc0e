package dev.balsa.server.api.wire;

import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import io.grpc.MethodDescriptor;
import io.grpc.protobuf.ProtoUtils;

/**
 * The gRPC service {@code balsa.Console}: the calls under {@code /balsa/} for balsactl, which so
 * needs nothing but the port and the credentials of any other request.
 */
public final class ConsoleMethods {

  /** The full name of the service. */
  public static final String SERVICE_NAME = "balsa.Console";

  /**
   * Makes one call, which is safe to repeat. The request has its name, a space and its JSON; the
   * response is JSON, too. They are bytes, so that the log of slow requests leaves out their keys.
   */
  public static final MethodDescriptor<BytesValue, BytesValue> CALL =
      MethodDescriptor.newBuilder(
              ProtoUtils.marshaller(BytesValue.getDefaultInstance()),
              ProtoUtils.marshaller(BytesValue.getDefaultInstance()))
          .setType(MethodDescriptor.MethodType.UNARY)
          .setFullMethodName(MethodDescriptor.generateFullMethodName(SERVICE_NAME, "ConsoleCall"))
          .build();

  private ConsoleMethods() {}

  /** Returns the request for a call such as {@code tree}. */
  public static BytesValue request(String name, String json) {
    return BytesValue.of(ByteString.copyFromUtf8(name + " " + json));
  }
}
