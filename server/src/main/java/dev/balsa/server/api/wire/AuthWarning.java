package dev.balsa.server.api.wire;

import com.google.protobuf.ByteString;
import dev.balsa.api.AuthEnableResponse;
import dev.balsa.api.WireExtension;

/**
 * A warning for the operator who enables authentication, in the response. etcd has no such field,
 * and its clients ignore it.
 */
public final class AuthWarning {

  private AuthWarning() {}

  /** Returns the response with the warning; unchanged if the warning is empty. */
  public static AuthEnableResponse add(AuthEnableResponse response, String warning) {
    if (warning.isEmpty()) {
      return response;
    }
    AuthEnableResponse.Builder warned = response.toBuilder();
    WireExtension.AUTH_WARNING.set(warned, ByteString.copyFromUtf8(warning));
    return warned.build();
  }

  /** Returns the warning in a response; empty if it has none. */
  public static String of(AuthEnableResponse response) {
    return WireExtension.AUTH_WARNING.bytesIn(response).orElse(ByteString.EMPTY).toStringUtf8();
  }
}
