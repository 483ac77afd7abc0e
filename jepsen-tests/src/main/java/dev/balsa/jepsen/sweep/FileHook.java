package dev.balsa.jepsen.sweep;

import dev.balsa.programs.Program;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Intercepts the file calls of this JVM, in the C library. So the JDK and RocksDB handle a real
 * errno, and no code under test is replaced. The JVM must have preloaded the {@link #compile
 * library}.
 */
final class FileHook {

  /** Decides on each call, on the thread that makes it. */
  interface Listener {
    /** Returns the errno with which the call fails, or 0. */
    int before(String call, String path);
  }

  private static final Path HEADERS = Path.of(System.getProperty("java.home"), "include");

  private FileHook() {}

  /** Whether this is Linux, with a C compiler and the JDK's headers. */
  static boolean isAvailable() {
    return Files.isDirectory(HEADERS.resolve("linux")) && Program.GCC.find().isPresent();
  }

  /** Compiles the library into a directory that allows executable files. */
  static Path compile(Path directory) throws IOException, InterruptedException {
    Path source = directory.resolve("file-hook.c");
    Path library = directory.resolve("file-hook.so");
    try (InputStream text = FileHook.class.getResourceAsStream("file-hook.c")) {
      Files.copy(text, source);
    }
    Process compiler =
        new ProcessBuilder(
                "gcc",
                "-shared",
                "-fPIC",
                "-I" + HEADERS,
                "-I" + HEADERS.resolve("linux"),
                "-o",
                library.toString(),
                source.toString(),
                "-ldl")
            .redirectErrorStream(true)
            .start();
    String output = new String(compiler.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (compiler.waitFor() != 0) {
      throw new IOException("cannot compile " + source + ": " + output);
    }
    return library;
  }

  /** Sets the listener for the files whose path begins with {@code directory}; once per JVM. */
  static native void install(String directory, Listener listener);

  static native void enable(boolean on);
}
