package dev.balsa.client.engine.settings;

import com.google.protobuf.ByteString;
import dev.balsa.client.env.ClientEnvironment;
import io.grpc.ClientInterceptor;
import io.grpc.ManagedChannelBuilder;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * The settings of a client, as its builder has checked them.
 *
 * @param syncInterval how often the member list is fetched; zero for never
 * @param executor for callbacks; empty for the client's own
 * @param channels gives the application's builder of a channel to an endpoint; empty for TCP
 * @param local empty unless a member runs in this JVM
 * @param interceptors the first one sees a call first
 * @param zone zone whose servers are preferred for reads and watches; empty for none
 * @param refuseWhenBusy whether requests fail instead of blocking the calling thread when the queue
 *     is full
 */
public record ClientSettings(
    List<String> endpoints,
    Credentials tls,
    Optional<String> authority,
    Optional<String> user,
    String password,
    ByteString namespace,
    Duration requestTimeout,
    Duration connectTimeout,
    Duration silenceLimit,
    Backoff reconnect,
    Duration syncInterval,
    boolean requireLeader,
    Optional<Executor> executor,
    Optional<Function<String, ManagedChannelBuilder<?>>> channels,
    Optional<LocalMember> local,
    List<ClientInterceptor> interceptors,
    String zone,
    boolean refuseWhenBusy,
    ClientEnvironment environment) {

  /** Returns a key in the namespace, for reads whose result does not matter. */
  public ByteString anyKey() {
    return namespace.concat(ByteString.copyFromUtf8("/"));
  }
}
