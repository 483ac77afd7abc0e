package dev.balsa.spring.config;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.context.config.ConfigDataLocationResolverContext;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * A bootstrap context whose changes reach the application's own only if they are committed. Remote
 * imports keep their clients there, and Spring Boot cannot replace one that has the wrong settings.
 *
 * <p>It uses reflection, because the types are in another package in Spring Boot 4.
 */
final class BootstrapOverlay implements InvocationHandler {

  static final Class<?> TYPE =
      method(ConfigDataLocationResolverContext.class, "getBootstrapContext").getReturnType();

  private static final Method FIND = method(TYPE, "getRegisteredInstanceSupplier");
  private static final Method REGISTER = method(TYPE, "register");
  private static final Method LISTEN = method(TYPE, "addCloseListener");
  private static final Method CREATE = method(FIND.getReturnType(), "get");
  private static final Method SCOPE = method(FIND.getReturnType(), "getScope");
  private static final Method CONSTANT = method(FIND.getReturnType(), "of");

  private static final System.Logger LOG = System.getLogger(BootstrapOverlay.class.getName());

  private final Object real;
  private final Object context;

  // Guarded by this. The keys are types.
  private final Map<Object, Object> suppliers = new HashMap<>();
  private final Map<Object, Object> instances = new HashMap<>();
  private final Deque<Object> newestFirst = new ArrayDeque<>();
  private final List<Object> listeners = new ArrayList<>();
  private boolean committed;

  BootstrapOverlay(Object real) {
    this.real = real;
    this.context = Proxy.newProxyInstance(TYPE.getClassLoader(), new Class<?>[] {TYPE}, this);
  }

  private static Method method(Class<?> type, String name) {
    return ClassUtils.getMethod(type, name, (Class<?>[]) null);
  }

  /** Returns this overlay as a {@link #TYPE}. */
  Object context() {
    return context;
  }

  @Override
  public synchronized Object invoke(Object proxy, Method method, Object[] arguments) {
    if (committed || method.getDeclaringClass() == Object.class) {
      return ReflectionUtils.invokeMethod(method, real, arguments);
    } else if (method.equals(LISTEN)) {
      listeners.add(arguments[0]);
      return null;
    }
    Object type = arguments[0];
    Object supplier = suppliers.get(type);
    if (supplier == null) {
      supplier = ReflectionUtils.invokeMethod(FIND, real, type);
    }
    return switch (method.getName()) {
      case "isRegistered" -> supplier != null;
      case "getRegisteredInstanceSupplier" -> supplier;
      case "register" -> suppliers.put(type, arguments[1]);
      case "registerIfAbsent" -> supplier == null ? suppliers.put(type, arguments[1]) : null;
      // If nothing is registered, the real context returns the caller's fallback, or throws.
      default ->
          supplier == null
              ? ReflectionUtils.invokeMethod(method, real, arguments)
              : instance(type, supplier);
    };
  }

  private Object instance(Object type, Object supplier) {
    if (instances.containsKey(type)) {
      return instances.get(type);
    }
    Object created = ReflectionUtils.invokeMethod(CREATE, supplier, context);
    if (created != null
        && String.valueOf(ReflectionUtils.invokeMethod(SCOPE, supplier)).equals("SINGLETON")) {
      instances.put(type, created);
      if (suppliers.containsKey(type)) { // else the application has registered it, and owns it
        newestFirst.push(created);
      }
    }
    return created;
  }

  /** Hands all over to the real context, which from now on also answers for this one. */
  synchronized void commit() {
    committed = true;
    instances.forEach(
        (type, made) -> suppliers.put(type, ReflectionUtils.invokeMethod(CONSTANT, null, made)));
    suppliers.forEach(
        (type, supplier) -> {
          try {
            ReflectionUtils.invokeMethod(REGISTER, real, type, supplier);
          } catch (IllegalStateException created) {
            LOG.log(System.Logger.Level.DEBUG, "the application keeps its own " + type, created);
          }
        });
    listeners.forEach(listener -> ReflectionUtils.invokeMethod(LISTEN, real, listener));
  }

  /** Closes and forgets what the imports have created, so that they build their clients anew. */
  synchronized void discard() {
    for (Object created : newestFirst) {
      try {
        if (created instanceof DisposableBean bean) {
          bean.destroy();
        } else if (created instanceof AutoCloseable resource) {
          resource.close();
        }
      } catch (Exception e) {
        LOG.log(System.Logger.Level.WARNING, "failed to close a " + created.getClass(), e);
      }
    }
    newestFirst.clear();
    suppliers.clear();
    instances.clear();
    listeners.clear();
  }
}
