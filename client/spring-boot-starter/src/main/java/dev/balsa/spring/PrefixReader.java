package dev.balsa.spring;

import dev.balsa.client.BalsaClient;

/** A property source that reads a prefix with a client of its own. For the starter's packages. */
public interface PrefixReader {

  /** Keeps another client of the same store from using the prefix for anything but text. */
  void claimIn(BalsaClient client);
}
