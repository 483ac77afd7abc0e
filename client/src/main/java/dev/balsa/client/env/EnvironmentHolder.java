package dev.balsa.client.env;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The superclass of the client and its builder. It lets the client's other packages and the
 * simulator reach their {@link ClientEnvironment} without a method that applications would see.
 */
public abstract class EnvironmentHolder {

  final Map<Class<?>, Object> shared = new ConcurrentHashMap<>();
  ClientEnvironment environment;

  /** Creates a holder of this environment. */
  protected EnvironmentHolder(ClientEnvironment environment) {
    this.environment = environment;
  }
}
