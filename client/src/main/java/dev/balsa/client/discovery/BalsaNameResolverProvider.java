package dev.balsa.client.discovery;

import dev.balsa.client.BalsaClient;
import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import java.net.URI;
import org.jspecify.annotations.Nullable;

/**
 * A gRPC name resolver for services that are registered in the store, with targets of the form
 * {@code etcd:///<service>}.
 *
 * <pre>{@code
 * NameResolverRegistry.getDefaultRegistry().register(new BalsaNameResolverProvider(client));
 * }</pre>
 */
public final class BalsaNameResolverProvider extends NameResolverProvider {

  private static final String SCHEME = "etcd";
  private static final int DEFAULT_PRIORITY = 5;

  private final Discovery discovery;

  /** Creates a provider that uses a client. Close the client only after the channels. */
  public BalsaNameResolverProvider(BalsaClient client) {
    discovery = new Discovery(client);
  }

  @Override
  public @Nullable NameResolver newNameResolver(URI target, NameResolver.Args args) {
    if (!SCHEME.equals(target.getScheme())) {
      return null;
    }
    String service = target.getPath().replaceFirst("^/", "");
    return new ServiceResolver(discovery, service, args);
  }

  @Override
  public String getDefaultScheme() {
    return SCHEME;
  }

  @Override
  protected boolean isAvailable() {
    return true;
  }

  @Override
  protected int priority() {
    return DEFAULT_PRIORITY;
  }
}
