package dev.balsa.spring;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The state of the application's {@code balsa:} imports. For the starter's own packages. */
public interface ImportStatus {

  /** Returns the optional imports that have never been read, so that defaults stand in for them. */
  List<String> unread();

  /** Completes when all imports have been read, and the beans have their values. */
  CompletableFuture<?> read();

  /** Returns the properties whose defaults beans keep, because an import was read too late. */
  List<String> keptDefaults();

  /** Returns the properties and keys whose values would fail the next start. */
  List<String> rejected();

  /** Returns the changed properties that a bean can take only at the next start. */
  List<String> pendingRestart();
}
