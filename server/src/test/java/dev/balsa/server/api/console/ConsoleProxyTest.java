package dev.balsa.server.api.console;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The console when its member fails behind a proxy, whose responses a script stands in for. */
@Tag("extended")
class ConsoleProxyTest extends ConsoleFixture {

  @ParameterizedTest
  @ValueSource(
      strings = {
        "new Response('<html>502 Bad Gateway</html>', {status: 502})",
        "new Response(new ReadableStream({pull: body => body.error(new TypeError('network'))}))",
        "new Response('{\"result\":{\"hea')"
      })
  void liveGoesOnWhenTheMemberIsBack(String failure) throws IOException {
    open("keys");
    browser.run(
        """
        window.WebSocket = class { constructor() { setTimeout(() => this.onclose()); } close() {} };
        const send = fetch;
        window.fetch = async (url, options) => url.endsWith('/watch') && !window.back ? %s : send(url, options);
        location.hash = '#/live'"""
            .formatted(failure));
    browser.see("main", "This member does not answer");
    browser.run("window.back = true");
    browser.see("main", "Waiting for changes");
    balsa.client().kv().put("key", "arrived").await();
    browser.see("main", "arrived");
  }

  /** A proxy that speaks HTTP/1.0 to the member cannot tell a failure from the end of a stream. */
  @Test
  void aSnapshotThatEndsEarlyIsNotSaved() throws IOException {
    open("cluster");
    browser.run(
        """
        const send = fetch;
        window.fetch = async (url, options) => {
          const answer = await send(url, options);
          return url.endsWith('/snapshot') ? new Response((await answer.text()).replace(/.*\\n$/, '')) : answer;
        }""");
    browser.click("button", "Take a snapshot");
    browser.click("dialog button", "Download");
    browser.see("dialog", "The snapshot ended early");
    assertEquals(0, browser.count("#toasts", "Saved"));
  }
}
