package dev.balsa.client.tls;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** Detects musl, Alpine's C library. gRPC's BoringSSL needs glibc, and can crash the JVM there. */
final class Musl {

  /** Whether this JVM runs on musl. */
  static final boolean IN_USE = isInUse();

  private Musl() {}

  private static boolean isInUse() {
    if (!new File("/lib/ld-musl-x86_64.so.1").exists()
        && !new File("/lib/ld-musl-aarch64.so.1").exists()) {
      return false;
    }
    // A system with glibc may have musl installed, too.
    try {
      return Files.readString(Path.of("/proc/self/maps"), StandardCharsets.ISO_8859_1)
          .contains("/ld-musl-");
    } catch (IOException e) {
      return true; // the JDK's TLS works with either library
    }
  }
}
