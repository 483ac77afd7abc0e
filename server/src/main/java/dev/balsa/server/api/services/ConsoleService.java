package dev.balsa.server.api.services;

import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import dev.balsa.server.api.calls.MethodBinder;
import dev.balsa.server.api.calls.UnaryCall;
import dev.balsa.server.api.console.ConsoleRequest;
import dev.balsa.server.api.console.ConsoleResponse;
import dev.balsa.server.api.console.LazyConsole;
import dev.balsa.server.api.wire.ConsoleMethods;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import java.io.IOException;

/** {@code balsa.Console}: hands calls to the console, which checks and audits them itself. */
final class ConsoleService {

  /** Null if the services run without a server. */
  private volatile LazyConsole console;

  void show(LazyConsole shown) {
    console = shown;
  }

  ServerServiceDefinition bind(MethodBinder binder) {
    return binder
        .service(ConsoleMethods.SERVICE_NAME)
        .unaryOnLearners("ConsoleCall", this::call)
        .build();
  }

  private void call(byte[] bytes, UnaryCall call) throws IOException {
    String[] words = BytesValue.parseFrom(bytes).getValue().toStringUtf8().split(" ", 2);
    String name = words[0];
    ConsoleRequest request =
        ConsoleRequest.ofCall(
            name, words.length > 1 ? words[1] : "", call.credentials(), call.connection());
    if (console == null) {
      call.fail(Status.UNIMPLEMENTED.withDescription("these services have no console"));
    } else {
      console.serve(request, response -> answer(name, response, call));
    }
  }

  private static void answer(String name, ConsoleResponse response, UnaryCall call) {
    if (response.result() == Status.Code.OK) {
      call.answer(BytesValue.of(ByteString.copyFrom(response.content())));
    } else if (name.equals("member") && response.result() == Status.Code.UNAVAILABLE) {
      // Another member is meant, but the client would give up this one.
      call.fail(Status.NOT_FOUND.withDescription(response.failure().getDescription()));
    } else {
      call.fail(response.failure());
    }
  }
}
