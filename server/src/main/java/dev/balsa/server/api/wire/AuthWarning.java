package dev.balsa.server.api.wire;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import dev.balsa.api.AuthEnableResponse;
import java.util.List;

/**
 * A warning for the operator who enables authentication, as field {@code string warning = 1000} of
 * the response. etcd has no such field, and its clients ignore it.
 */
public final class AuthWarning {

  private static final int NUMBER = 1_000;

  private AuthWarning() {}

  /** Returns the response with the warning; unchanged if the warning is empty. */
  public static AuthEnableResponse add(AuthEnableResponse response, String warning) {
    if (warning.isEmpty()) {
      return response;
    }
    UnknownFieldSet.Field text =
        UnknownFieldSet.Field.newBuilder()
            .addLengthDelimited(ByteString.copyFromUtf8(warning))
            .build();
    return response.toBuilder()
        .mergeUnknownFields(UnknownFieldSet.newBuilder().addField(NUMBER, text).build())
        .build();
  }

  /** Returns the warning in a response; empty if it has none. */
  public static String of(AuthEnableResponse response) {
    List<ByteString> texts = response.getUnknownFields().getField(NUMBER).getLengthDelimitedList();
    return texts.isEmpty() ? "" : texts.get(0).toStringUtf8();
  }
}
