package dev.balsa.server.platform.errors;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

class CausesTest {

  @Test
  void everyCauseIsNamed() {
    Throwable file = new AccessDeniedException("/data/MANIFEST");
    assertEquals(
        "cannot start; caused by: cannot open; caused by: /data/MANIFEST: permission denied",
        Causes.describe(new StartException("cannot start", new IOException("cannot open", file))));
  }

  @Test
  void wrappersAndCausesThatAMessageQuotesAreLeftOut() {
    IOException quoting = new IOException("cannot sync: disk full", new IOException("disk full"));
    assertEquals(
        "cannot sync: disk full",
        Causes.describe(new CompletionException(new UncheckedIOException(quoting))));
  }

  @Test
  void errorsAndFailuresWithoutAMessageAreNamedByTheirType() {
    assertEquals(
        "java.lang.NoClassDefFoundError: a/B; caused by: java.lang.IllegalStateException",
        Causes.describe(new NoClassDefFoundError("a/B").initCause(new IllegalStateException())));
  }

  @Test
  void aJvmThatDeniesUnsafeGetsTheOptionThatAllowsIt() {
    Throwable denied = new UnsupportedOperationException("arrayBaseOffset");
    denied.setStackTrace(
        new StackTraceElement[] {
          new StackTraceElement("sun.misc.Unsafe", "beforeMemoryAccessSlow", "Unsafe.java", 1)
        });
    String text = Causes.describe(new ExceptionInInitializerError(denied));
    assertTrue(text.endsWith("--sun-misc-unsafe-memory-access=allow"), text);
  }

  @Test
  void onlyAFullHeapGetsTheAdviceToRaiseIt() {
    assertEquals(
        "java.lang.OutOfMemoryError: Java heap space: the Java heap is too small; raise -Xmx",
        Causes.describe(new OutOfMemoryError("Java heap space")));
    assertEquals(
        "java.lang.OutOfMemoryError: Metaspace",
        Causes.describe(new OutOfMemoryError("Metaspace")));
  }

  @Test
  void causesThatFormACycleEnd() {
    Throwable first = new IOException("one");
    first.initCause(new IOException("two", first));
    assertEquals("one; caused by: two", Causes.describe(first));
  }
}
