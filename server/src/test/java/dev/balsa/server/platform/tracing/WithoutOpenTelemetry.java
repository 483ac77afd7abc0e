package dev.balsa.server.platform.tracing;

import java.io.File;
import java.io.IOException;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * A class loader with the class path of this JVM except OpenTelemetry, which loads Balsa's classes
 * anew. It simulates an application that embeds the server without the tracing libraries.
 *
 * <p>All other classes are those of this JVM. Loaded anew, they would load their native libraries
 * again; and when this loader is collected, Netty's would unregister its native methods for the
 * whole JVM.
 */
final class WithoutOpenTelemetry extends URLClassLoader {

  private final List<String> requestedClasses = new CopyOnWriteArrayList<>();

  WithoutOpenTelemetry() {
    super(classPath(), ClassLoader.getPlatformClassLoader());
  }

  private static URL[] classPath() {
    String path = System.getProperty("java.class.path");
    ClassLoader loader = WithoutOpenTelemetry.class.getClassLoader();
    if (loader instanceof URLClassLoader urls) {
      return urls.getURLs(); // the test launcher uses a class loader of its own
    }
    return Arrays.stream(path.split(File.pathSeparator, -1))
        .map(File::new)
        .map(WithoutOpenTelemetry::url)
        .toArray(URL[]::new);
  }

  private static URL url(File file) {
    try {
      return file.toURI().toURL();
    } catch (MalformedURLException e) {
      throw new IllegalArgumentException(e);
    }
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
