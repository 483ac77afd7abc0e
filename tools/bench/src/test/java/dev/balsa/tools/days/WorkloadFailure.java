package dev.balsa.tools.days;

/** An application has seen an error or a wrong result, or has waited in vain. */
final class WorkloadFailure extends RuntimeException {
  private static final long serialVersionUID = 1;

  WorkloadFailure(String message) {
    super(message);
  }

  WorkloadFailure(String message, Throwable cause) {
    super(message, cause);
  }
}
