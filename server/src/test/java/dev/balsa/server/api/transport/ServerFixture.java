package dev.balsa.server.api.transport;

import dev.balsa.server.api.calls.Accounts;
import dev.balsa.server.api.calls.ApiSettings;
import dev.balsa.server.api.pages.HttpPages;
import dev.balsa.server.api.services.ApiServices;
import dev.balsa.server.api.services.DirectReplica;
import dev.balsa.server.platform.env.SystemEnvironment;
import dev.balsa.server.platform.metrics.Metrics;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;

/** A client port with a replica in memory, and a channel to it. */
public final class ServerFixture implements AutoCloseable {

  public final DirectReplica replica;
  public final Metrics metrics = new Metrics();
  public final ApiServices api;
  public final ClientPort port;
  public final ManagedChannel channel;

  public ServerFixture() {
    this(new DirectReplica(), ApiSettings.DEFAULT);
  }

  public ServerFixture(DirectReplica replica, ApiSettings settings) {
    this.replica = replica;
    this.api = new ApiServices(replica.api(), settings, metrics, SystemEnvironment.SYSTEM_CLOCK);
    try {
      this.port =
          ClientPort.open(
              ListenSettings.on(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)),
              api,
              new HttpPages(replica.api(), settings, metrics));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    this.channel =
        NettyChannelBuilder.forAddress(port.addresses().get(0))
            .usePlaintext()
            .maxInboundMessageSize(Integer.MAX_VALUE)
            .build();
  }

  /** The services, for a port with other settings. */
  public static ApiServices services(DirectReplica replica) {
    return new ApiServices(
        replica.api(), ApiSettings.DEFAULT, new Metrics(), SystemEnvironment.SYSTEM_CLOCK);
  }

  /** The address of the server. */
  public InetSocketAddress address() {
    return port.addresses().get(0);
  }

  @Override
  public void close() {
    channel.shutdownNow();
    try {
      channel.awaitTermination(5, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    port.close();
    replica.close();
    Accounts.assertEmpties(api.memory());
  }
}
