package dev.balsa.server.platform.errors;

import io.grpc.Status.Code;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/** The names of gRPC's status codes in etcd's metrics and in the audit log: those of Go. */
public final class StatusNames {

  /** All names, in the order of the codes. */
  public static final List<String> ALL =
      Arrays.stream(Code.values()).map(StatusNames::goName).toList();

  private StatusNames() {}

  public static String of(Code code) {
    return ALL.get(code.value());
  }

  private static String goName(Code code) {
    if (code == Code.OK) {
      return "OK";
    } else if (code == Code.CANCELLED) {
      return "Canceled";
    }
    StringBuilder name = new StringBuilder();
    for (String word : code.name().split("_", -1)) {
      name.append(word.charAt(0)).append(word.substring(1).toLowerCase(Locale.ROOT));
    }
    return name.toString();
  }
}
