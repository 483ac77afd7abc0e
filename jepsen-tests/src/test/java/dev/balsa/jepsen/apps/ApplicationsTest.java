package dev.balsa.jepsen.apps;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.jepsen.sim.SeedResult;
import java.util.EnumSet;
import java.util.logging.LogManager;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Applications with the real client against the simulated cluster. */
class ApplicationsTest {

  @BeforeAll
  static void silence() {
    LogManager.getLogManager().reset(); // the logs of members and clients would hide the findings
  }

  @Test
  @Tag("extended")
  void aSeedRepeatsExactly() throws InterruptedException {
    assertRepeats(AppSettings.draw(3));
  }

  @Test
  @Tag("extended")
  void allWorkloadsTogetherKeepTheirPromisesUnderAllFaults() throws InterruptedException {
    assertRepeats(new AppSettings(1, EnumSet.allOf(WorkloadKind.class), AppFault.possible(false)));
  }

  @Test
  @Tag("extended")
  void aRestoreAtTheEndOfTheFaultsDoesNotStartThemAgain() throws InterruptedException {
    run(AppSettings.draw(4_202_872_258L));
  }

  @Test
  @Tag("extended")
  void aClientReconnectsAfterItHadNoMemoryToReplaceAFailedConnection() throws InterruptedException {
    run(AppSettings.draw(1_030_558_873L));
  }

  @Test
  @Tag("extended")
  void aGroupSettlesAfterARestoreThatAnInstanceHasMissed() throws InterruptedException {
    run(AppSettings.draw(2_983_474_442L));
  }

  @Test
  @Tag("extended")
  void aClientMovesToOtherMembersAlthoughItHadNoMemoryWhenItsOwnFailed()
      throws InterruptedException {
    run(AppSettings.draw(2_983_475_349L));
  }

  @Test
  @Tag("extended")
  void writesThatAMemberAnswersWhileItStopsAreSeen() throws InterruptedException {
    run(AppSettings.draw(282_022_899L));
  }

  @Test
  @Tag("extended")
  void aSmallCorrectionOfTheWallClockHidesNoPartOfASleep() throws InterruptedException {
    run(AppSettings.draw(3_985_463_813L));
  }

  @Test
  @Tag("extended")
  void aClientNoticesARestoreAfterACompaction() throws InterruptedException {
    run(AppSettings.draw(933_141_617L));
    run(AppSettings.draw(682_792_777L));
  }

  @Test
  @Tag("extended")
  void streamsLeaveARemovedServerAlthoughTheClientHadNoMemory() throws InterruptedException {
    run(AppSettings.draw(362_771_115L));
  }

  @Test
  @Tag("extended")
  void writesThatAMemberAnswersJustBeforeItLosesPowerAreSeen() throws InterruptedException {
    run(AppSettings.draw(362_773_513L));
  }

  @Test
  @Tag("extended")
  void writesThatAMemberAnswersJustBeforeItsDiskFailsAreSeen() throws InterruptedException {
    run(AppSettings.draw(3_067_144_527L));
  }

  @Test
  @Tag("extended")
  void aWaiterGetsItsLockAfterARestoreThatLeftItsWatchOnASilentServer()
      throws InterruptedException {
    run(AppSettings.draw(3_069_698_521L));
  }

  @Test
  @Tag("extended")
  void aWaiterGetsItsLockAfterARestoreThatItsClientHasMissed() throws InterruptedException {
    run(AppSettings.draw(1_498_209_957L));
  }

  @Test
  @Tag("extended")
  void noClientIsClosedAfterTheFaultsHaveEnded() throws InterruptedException {
    run(AppSettings.draw(1_498_210_610L));
  }

  @Test
  @Tag("extended")
  void aCallThatHasCreatedAKeySaysSoAlthoughTheKeyHasExpired() throws InterruptedException {
    run(AppSettings.draw(1_498_210_773L));
  }

  @Test
  @Tag("extended")
  void aCopyOfTheDisksHasTheSnapshotThatAMemberIsInstalling() throws InterruptedException {
    run(AppSettings.draw(2_859_715_984L));
  }

  @Test
  @Tag("extended")
  void aCallThatCannotStopItsLateAttemptDoesNotSayThatItHasLost() throws InterruptedException {
    run(AppSettings.draw(2_785_755_947L));
  }

  @Test
  @Tag("extended")
  void aJobRunsAlthoughAMissedRestoreBringsBackTheKeyOfAClosedInstance()
      throws InterruptedException {
    run(AppSettings.draw(2_785_756_205L));
  }

  @Test
  @Tag("extended")
  void aCallWhoseFirstAttemptARestoreHasUndoneMayLose() throws InterruptedException {
    run(AppSettings.draw(1_611_954_851L));
  }

  @Test
  @Tag("extended")
  void aGroupIsNotSettledWhileASlowStartDelaysItsLastMove() throws InterruptedException {
    run(AppSettings.draw(814_362_390L));
  }

  private static void assertRepeats(AppSettings settings) throws InterruptedException {
    assertEquals(run(settings).traceHash(), run(settings).traceHash(), settings.toString());
  }

  @Test
  @Timeout(3_600) // for all variants
  void applicationsKeepTheirPromisesInTheFirstSeeds() throws InterruptedException {
    int seeds = Boolean.getBoolean("test.all.variants") ? 200 : 2;
    for (long seed = 1; seed <= seeds; seed++) {
      run(AppSettings.draw(seed));
    }
  }

  private static SeedResult run(AppSettings settings) throws InterruptedException {
    SeedResult result = new AppRun(settings, new Plant(), null).run();
    assertTrue(result.isClean(), () -> ApplicationsMain.failure(settings, result));
    return result;
  }
}
