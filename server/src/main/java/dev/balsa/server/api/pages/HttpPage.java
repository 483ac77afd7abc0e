package dev.balsa.server.api.pages;

import java.util.function.Consumer;

/** Handles GET requests for one path. */
@FunctionalInterface
interface HttpPage {

  /**
   * Starts to create the response and returns without waiting.
   *
   * @param reply to be called once, on any thread
   */
  void get(HttpQuery query, Consumer<PageResponse> reply);
}
