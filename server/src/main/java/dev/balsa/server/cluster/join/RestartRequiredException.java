package dev.balsa.server.cluster.join;

import java.io.IOException;

/**
 * The member's files have to be exchanged, which is possible only while they are closed. The caller
 * closes everything and starts the member again with the same settings.
 */
public final class RestartRequiredException extends IOException {

  private static final long serialVersionUID = 1L;

  /** Creates the exception with the reason for the restart. */
  public RestartRequiredException(String reason) {
    super(reason + "; start the member again");
  }
}
