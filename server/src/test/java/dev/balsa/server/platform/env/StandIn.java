package dev.balsa.server.platform.env;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;

/** Test doubles for interfaces, whose behaviour is a lambda. */
public final class StandIn {

  private StandIn() {}

  /** Returns the result of a call, or throws. */
  public interface Answers {
    Object to(String method, Object[] arguments) throws Throwable;
  }

  /** Selects the object that handles a call. */
  public interface Choice<T> {
    T of(Object[] arguments) throws Throwable;
  }

  /** Creates a double with this behaviour. */
  public static <T> T of(Class<T> type, Answers answers) {
    return make(type, (proxy, method, arguments) -> answers.to(method.getName(), arguments));
  }

  /**
   * Creates a double that delegates to another object unless {@code answers} returns a value other
   * than null.
   */
  public static <T> T of(Class<T> type, T usual, Answers answers) {
    return make(
        type,
        (proxy, method, arguments) -> {
          Object answer = answers.to(method.getName(), arguments);
          return answer == null ? call(method, usual, arguments) : answer;
        });
  }

  /** Creates a double that delegates each call to the object that {@code choice} selects. */
  public static <T> T forSeveral(Class<T> type, Choice<T> choice) {
    return make(type, (proxy, method, arguments) -> call(method, choice.of(arguments), arguments));
  }

  private static <T> T make(Class<T> type, InvocationHandler handler) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }

  private static Object call(Method method, Object target, Object[] arguments) throws Throwable {
    try {
      return method.invoke(target, arguments);
    } catch (InvocationTargetException e) {
      throw e.getCause();
    }
  }
}
