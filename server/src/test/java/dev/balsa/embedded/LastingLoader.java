package dev.balsa.embedded;

import java.io.File;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Loads a class path anew, like an application's class loader, and is never collected. The JVM
 * unloads the native libraries of a collected loader, and Netty's then unregisters the native
 * methods of the Netty on the JVM's own class path, which all later tests need.
 */
public class LastingLoader extends URLClassLoader {

  private static final List<ClassLoader> ALL = new CopyOnWriteArrayList<>();

  /** Loads from a class path in the format of {@code java -cp}. */
  @SuppressWarnings("this-escape")
  public LastingLoader(String classPath) {
    super(
        Arrays.stream(classPath.split(File.pathSeparator, -1))
            .map(LastingLoader::url)
            .toArray(URL[]::new),
        ClassLoader.getPlatformClassLoader());
    ALL.add(this);
  }

  private static URL url(String path) {
    try {
      return Path.of(path).toUri().toURL();
    } catch (MalformedURLException e) {
      throw new IllegalArgumentException(e);
    }
  }
}
