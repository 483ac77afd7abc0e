package dev.balsa.client.engine;

import dev.balsa.api.StatusResponse;
import dev.balsa.client.engine.call.TokenCache;
import dev.balsa.client.engine.connection.Endpoint;
import dev.balsa.client.engine.connection.EndpointPool;
import dev.balsa.client.engine.restore.RestoreDetector;
import java.util.concurrent.CompletableFuture;

/** What watches, renewals and downloads need of the engine, because they keep calls open. */
public interface StreamContext extends ClientContext {

  EndpointPool endpoints();

  TokenCache tokens();

  RestoreDetector restores();

  /** Asks one server for a brief status. What depends on the result must not block. */
  CompletableFuture<StatusResponse> status(Endpoint target);
}
