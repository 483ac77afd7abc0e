package dev.balsa.server.member;

import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.balsa.server.api.calls.ApiSettings;
import dev.balsa.server.api.services.ApiServices;
import dev.balsa.server.platform.metrics.Metrics;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.ClientCalls;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.junit.jupiter.api.function.Executable;

/** Calls the gRPC services of a simulated member, and turns its cluster until it has answered. */
record SimulatedCalls(SimulatedCluster cluster, int member) {
  <Q, A> A call(MethodDescriptor<Q, A> method, Q request) throws Exception {
    ApiServices api =
        new ApiServices(
            cluster.replica(member),
            ApiSettings.DEFAULT,
            new Metrics(),
            cluster.machine(member).environment.clock());
    String name = InProcessServerBuilder.generateName();
    Server server =
        InProcessServerBuilder.forName(name)
            .directExecutor()
            .addServices(api.services())
            .build()
            .start();
    ManagedChannel channel = InProcessChannelBuilder.forName(name).directExecutor().build();
    try {
      Future<A> answer =
          ClientCalls.futureUnaryCall(channel.newCall(method, CallOptions.DEFAULT), request);
      cluster.turnUntil(answer::isDone, "the answer");
      return answer.get();
    } catch (ExecutionException e) {
      throw Status.fromThrowable(e).asRuntimeException();
    } finally {
      channel.shutdownNow();
      server.shutdownNow();
    }
  }

  /** The description of the status with which a call fails. */
  static String errorOf(Executable call) {
    return assertThrows(StatusRuntimeException.class, call).getStatus().getDescription();
  }
}
