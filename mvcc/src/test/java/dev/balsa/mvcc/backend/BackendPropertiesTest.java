package dev.balsa.mvcc.backend;

import java.io.IOException;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.Tag;

/** The slower properties of this package with many more seeds. */
@Tag("extended")
class BackendPropertiesTest {

  @Property(tries = 15, shrinking = ShrinkingMode.OFF)
  void allBackendsBehaveTheSame(@ForAll long seed) throws IOException {
    new BackendContractTest().allBackendsBehaveTheSame(seed);
  }

  @Property(tries = 3, shrinking = ShrinkingMode.OFF)
  void contentStaysTheSameWhileEncryptionIsEnabledRekeyedAndDisabledWithCrashesInBetween(
      @ForAll long seed) throws IOException {
    new EncryptedBackendTest()
        .contentStaysTheSameWhileEncryptionIsEnabledRekeyedAndDisabledWithCrashesInBetween(seed);
  }
}
