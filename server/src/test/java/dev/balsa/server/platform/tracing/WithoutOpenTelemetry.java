package dev.balsa.server.platform.tracing;

import dev.balsa.embedded.LastingLoader;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * A class loader with the class path of this JVM except OpenTelemetry, which loads Balsa's classes
 * anew. It simulates an application that embeds the server without the tracing libraries.
 *
 * <p>All other classes are those of this JVM. Loaded anew, they would load their native libraries
 * again.
 */
final class WithoutOpenTelemetry extends LastingLoader {

  private final List<String> requestedClasses = new CopyOnWriteArrayList<>();

  WithoutOpenTelemetry() {
    super(System.getProperty("java.class.path"));
  }

  @Override
  protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
    if (name.startsWith("io.opentelemetry.")) {
      requestedClasses.add(name);
      throw new ClassNotFoundException(name);
    }
    if (!name.startsWith("dev.balsa.")) {
      return WithoutOpenTelemetry.class.getClassLoader().loadClass(name);
    }
    return super.loadClass(name, resolve);
  }

  /** Returns the requested classes of OpenTelemetry. */
  List<String> requestedClasses() {
    return requestedClasses;
  }

  /** Runs a task whose class this loader loads. */
  void run(Class<? extends Runnable> task) throws ReflectiveOperationException, IOException {
    Thread thread = Thread.currentThread();
    ClassLoader before = thread.getContextClassLoader();
    thread.setContextClassLoader(this);
    try {
      ((Runnable) loadClass(task.getName()).getDeclaredConstructor().newInstance()).run();
    } finally {
      thread.setContextClassLoader(before);
    }
  }
}
