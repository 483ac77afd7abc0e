package dev.balsa.server.bootstrap;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.server.config.AutoCompaction;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.HistorySettings;
import dev.balsa.server.member.MaintenanceConfig.SpaceCompaction;
import org.junit.jupiter.api.Test;

/** What a member makes of the operator's settings. */
class MemberConfigFactoryTest {

  @Test
  void historyGoesAsALastResortUnlessTheOperatorHasDecided() {
    assertEquals(SpaceCompaction.LAST_RESORT, modeOf(BalsaConfig.builder()));
    assertEquals(SpaceCompaction.NEVER, modeOf(retaining("0")));
    assertEquals(SpaceCompaction.NEVER, modeOf(retaining("72h")));
    assertEquals(
        SpaceCompaction.NEVER,
        modeOf(BalsaConfig.builder().set(HistorySettings.EARLY_COMPACTION, false)));
    assertEquals(
        SpaceCompaction.EARLY,
        modeOf(retaining("72h").set(HistorySettings.EARLY_COMPACTION, true)));
  }

  @Test
  void aRetentionOfZeroKeepsEverythingAlsoAgainstOtherVotersButNoneHasNoSay() {
    assertEquals(
        new AutoCompaction.Revisions(Long.MAX_VALUE),
        MemberConfigFactory.retention(retaining("0").build()));
    assertEquals(new AutoCompaction.Off(), MemberConfigFactory.retention(BalsaConfig.defaults()));
  }

  private static BalsaConfig.Builder retaining(String retention) {
    return BalsaConfig.builder().set(HistorySettings.AUTO_COMPACTION_RETENTION, retention);
  }

  private static SpaceCompaction modeOf(BalsaConfig.Builder settings) {
    return MemberConfigFactory.spaceCompaction(settings.build());
  }
}
