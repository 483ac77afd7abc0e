package dev.balsa.server.storage.restore;

import java.io.IOException;

/** The backups belong to several clusters, and no record says which has replaced the others. */
public final class UnrelatedClustersException extends IOException {

  private static final long serialVersionUID = 1L;

  UnrelatedClustersException(String message) {
    super(message);
  }
}
