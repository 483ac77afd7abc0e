package dev.balsa.tools.balsactl;

/** A command failed; has a one-line message and etcdctl's exit code. */
final class UserError extends RuntimeException {

  private static final long serialVersionUID = 1L;

  /** A server refused the request, or the connection failed. */
  static final int FAILED = 1;

  /** The lease does not exist, the login failed, or no server answers. */
  static final int BAD_CONNECTION = 2;

  /** Input cannot be parsed. */
  static final int BAD_INPUT = 3;

  /** The output format or a requested feature does not exist. */
  static final int BAD_FEATURE = 4;

  /** A watch or a snapshot was cut off. */
  static final int INTERRUPTED = 5;

  /**
   * The reader of the output closed the pipe, as {@code head} does; the shell's code for SIGPIPE.
   */
  static final int OUTPUT_CLOSED = 141;

  /** The arguments do not fit the command. */
  static final int BAD_ARGS = 128;

  private final int exitCode;

  UserError(int exitCode, String message) {
    super(message);
    this.exitCode = exitCode;
  }

  int exitCode() {
    return exitCode;
  }
}
