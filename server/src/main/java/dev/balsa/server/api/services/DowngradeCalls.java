package dev.balsa.server.api.services;

import dev.balsa.api.DowngradeRequest;
import dev.balsa.api.DowngradeResponse;
import dev.balsa.api.ServerError;
import dev.balsa.server.api.calls.ApiContext;
import dev.balsa.server.api.calls.CallAuthorizer;
import dev.balsa.server.api.calls.UnaryCall;
import dev.balsa.server.api.calls.WriteCall;
import dev.balsa.server.api.wire.WireMessage;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.command.DowngradeInfoSetRequest;
import java.io.IOException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * {@code Maintenance.Downgrade}: validates, enables or cancels a downgrade of the cluster by one
 * minor version.
 *
 * <p>While a downgrade is enabled, both the cluster version and the reported storage version are
 * the target version, so that members of that version may join.
 */
record DowngradeCalls(ApiContext context) {

  private static final Pattern VERSION =
      Pattern.compile("([0-9]{1,5})\\.([0-9]{1,5})(?:\\.[0-9]{1,5})?");

  void serve(byte[] bytes, UnaryCall call) throws IOException {
    DowngradeRequest request = DowngradeRequest.parseFrom(bytes);
    context
        .authorizer()
        .authorizeAfterCatchUp(call, CallAuthorizer.ROOT, () -> decide(request, call));
  }

  /** Runs after this member has applied everything that was acknowledged before. */
  private void decide(DowngradeRequest request, UnaryCall call) {
    String target = "";
    EtcdError error;
    if (request.getAction() == DowngradeRequest.DowngradeAction.CANCEL) {
      if (!context.cluster().downgrade().enabled()) {
        answer(call); // no downgrade to cancel; etcd only logs this
        return;
      }
      error = null;
    } else {
      target = minorOf(request.getVersion());
      error = target == null ? EtcdError.WRONG_DOWNGRADE_VERSION_FORMAT : validate(target);
    }
    if (error != null) {
      call.fail(error);
      return;
    }
    switch (request.getAction()) {
      case VALIDATE -> answer(call);
      case ENABLE -> propose(true, target, call);
      case CANCEL -> propose(false, "", call);
      default -> call.fail(ServerError.UNKNOWN_METHOD.status());
    }
  }

  private EtcdError validate(String target) {
    String cluster = context.cluster().clusterVersion();
    if (cluster == null) {
      return EtcdError.CLUSTER_VERSION_UNAVAILABLE;
    }
    if (!target.equals(oneMinorBelow(cluster))) {
      return EtcdError.INVALID_DOWNGRADE_TARGET_VERSION;
    }
    return context.cluster().downgrade().enabled() ? EtcdError.DOWNGRADE_IN_PROCESS : null;
  }

  /** A version with patch number 0, such as {@code 3.6.0}; null if the text is not a version. */
  static String minorOf(String version) {
    Matcher parts = VERSION.matcher(version);
    return parts.matches()
        ? Integer.parseInt(parts.group(1)) + "." + Integer.parseInt(parts.group(2)) + ".0"
        : null;
  }

  /** A cluster version as etcd prints it, such as {@code 3.7}. */
  private static String withoutPatch(String version) {
    Matcher parts = VERSION.matcher(version);
    return parts.matches() ? parts.group(1) + "." + parts.group(2) : version;
  }

  /** The version that a cluster can downgrade to; empty if there is none. */
  static String oneMinorBelow(String version) {
    Matcher parts = VERSION.matcher(version);
    if (!parts.matches() || Integer.parseInt(parts.group(2)) == 0) {
      return "";
    }
    return parts.group(1) + "." + (Integer.parseInt(parts.group(2)) - 1) + ".0";
  }

  private void propose(boolean enabled, String target, UnaryCall call) {
    byte[] body =
        DowngradeInfoSetRequest.newBuilder()
            .setEnabled(enabled)
            .setVer(target)
            .build()
            .toByteArray();
    WriteCall.propose(
        context,
        CommandKind.DOWNGRADE_INFO_SET,
        body,
        call,
        CallAuthorizer.ROOT,
        outcome -> response());
  }

  private void answer(UnaryCall call) {
    call.answer(response());
  }

  private WireMessage response() {
    return WireMessage.of(
        DowngradeResponse.newBuilder()
            .setHeader(context.headers().message(context.reads().view().revision()))
            .setVersion(withoutPatch(String.valueOf(context.cluster().clusterVersion())))
            .build());
  }
}
