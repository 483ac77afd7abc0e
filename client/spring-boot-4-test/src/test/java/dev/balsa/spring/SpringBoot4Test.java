package dev.balsa.spring;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringBootVersion;

/** Runs the starter's tests on Spring Boot 4, with the same jar. */
class SpringBoot4Test extends SampleTest {

  @Test
  void thisIsSpringBoot4() {
    assertTrue(SpringBootVersion.getVersion().startsWith("4."), SpringBootVersion.getVersion());
  }

  @Nested
  @Tag("extended")
  class SettingsPrecedence extends SettingsPrecedenceTest {}

  @Nested
  class EmptyImport extends EmptyImportTest {}

  @Nested
  @Tag("extended")
  class OverriddenStore extends OverriddenStoreTest {}

  @Nested
  @Tag("extended")
  class StoredCauses extends StoredCauseTest {}

  @Nested
  @Tag("extended")
  class LateSettings extends LateSettingsTest {}

  @Nested
  @Tag("extended")
  class ImportedValues extends ImportedValuesTest {}

  @Nested
  @Tag("extended")
  class OptionalStore extends OptionalStoreTest {}

  @Nested
  class LiveConfiguration extends LiveConfigurationTest {}

  @Nested
  @Tag("extended")
  class InvalidConfiguration extends InvalidConfigurationTest {}

  @Nested
  @Tag("extended")
  class EmbeddedMember extends EmbeddedMemberTest {}

  @Nested
  @Tag("extended")
  class OperatedMember extends OperatedMemberTest {}

  @Nested
  @Tag("extended")
  class MemberStart extends MemberStartTest {}

  @Nested
  class TestSupport extends TestSupportTest {}

  @Nested
  @Tag("extended")
  class TrainingStart extends TrainingStartTest {}

  @Nested
  @Tag("extended")
  class Refresh extends RefreshTest {}

  @Nested
  @Tag("extended")
  class Locks extends LockRegistryTest {}

  @Nested
  @Tag("extended")
  class HttpSessions extends SpringSessionTest {}

  @Nested
  @Tag("extended")
  class Jobs extends BalsaScheduledTest {}
}
