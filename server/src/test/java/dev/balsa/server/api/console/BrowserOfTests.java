package dev.balsa.server.api.console;

import java.io.IOException;
import java.io.UncheckedIOException;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** One browser for all tests of a JVM. */
final class BrowserOfTests implements BeforeAllCallback, BeforeEachCallback {

  private Browser browser;

  Browser get() {
    return browser;
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    Started started =
        context
            .getRoot()
            .getStore(ExtensionContext.Namespace.GLOBAL)
            .getOrComputeIfAbsent(Started.class, any -> Started.now(), Started.class);
    browser = started.browser();
  }

  /** Clears errors that the page of an earlier test has logged. */
  @Override
  public void beforeEach(ExtensionContext context) throws IOException {
    browser.open("about:blank");
    var unused = browser.complaints();
  }

  /** JUnit closes it after all tests. */
  private record Started(Browser browser) implements AutoCloseable {

    static Started now() {
      try {
        return new Started(Browser.start());
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    @Override
    public void close() throws IOException {
      browser.close();
    }
  }
}
