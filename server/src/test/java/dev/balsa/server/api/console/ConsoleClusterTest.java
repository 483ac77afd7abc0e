package dev.balsa.server.api.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.embedded.EmbeddedMember;
import dev.balsa.embedded.HealthPolls;
import dev.balsa.programs.Eventually;
import dev.balsa.programs.Needs;
import dev.balsa.programs.Ports;
import dev.balsa.programs.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The console's cluster pages, in a real browser. */
@Needs({Program.CHROMEDRIVER, Program.CHROMIUM})
class ConsoleClusterTest {

  @RegisterExtension static final BrowserOfTests BROWSERS = new BrowserOfTests();

  private final Browser browser = BROWSERS.get();

  @Test
  @Tag("extended")
  void showsOneOfThreeMembersFailingWhileTheOthersContinue() throws Exception {
    try (EmbeddedBalsa balsa = EmbeddedBalsa.builder().members(3).listen().breakable().start()) {
      EmbeddedMember leader = Eventually.present("a leader", balsa::leader);
      EmbeddedMember other =
          balsa.members().stream().filter(member -> member != leader).findFirst().orElseThrow();
      browser.open(other.endpoint() + "/console/#/cluster");
      browser.see("3 voters. Writes continue if 1 voter fails.");
      browser.see(".member", "leader");
      balsa.faults().kill(leader);
      browser.see("3 voters (1 unreachable). If ");
      browser.see("header p", other.name());
      browser.see("header p", " fails, writes stop.");
      browser.see(".member.lost", leader.name());
      balsa.client().kv().put("still", "here").await();
      browser.open(other.endpoint() + "/console/#/keys?key=still");
      browser.see("pre.value", "here");
      EmbeddedMember third =
          balsa.members().stream()
              .filter(member -> member != leader && member != other)
              .findFirst()
              .orElseThrow();
      balsa.faults().kill(third);
      browser.open(other.endpoint() + "/console/#/cluster");
      browser.see(".member.lost", third.name());
      browser.see(".note", "No leader");
      browser.open(other.endpoint() + "/console/#/keys");
      browser.see("#stale", "this member has no leader");
    }
  }

  @Test
  @Tag("extended")
  void theAutomationSaysWhatItWaitsForAndCanBePaused(@TempDir Path data) throws Exception {
    try (EmbeddedBalsa balsa =
        EmbeddedBalsa.builder()
            .join("127.0.0.1:" + Ports.free(1)[0])
            .temporaryDirectory(data)
            .flag("balsa-founders", "1")
            .flag("balsa-console", "on")
            .start()) {
      browser.open(balsa.endpoints().get(0) + "/console/#/cluster");
      browser.see(".automation", "Waiting for a new member: the cluster has 1 voter");
      browser.click(".automation button", "Pause");
      browser.see(".automation", "Automation is paused.");
    }
  }

  @Test
  @Tag("extended")
  void aPromotionSaysThatTheAutomationKeepsTheNumberOfVoters(@TempDir Path data) throws Exception {
    try (EmbeddedBalsa balsa =
        EmbeddedBalsa.builder()
            .join("127.0.0.1:" + Ports.free())
            .temporaryDirectory(data)
            .voters(1)
            .flag("balsa-console", "on")
            .start()) {
      open(balsa);
      browser.click(".automation button", "Pause");
      browser.see(".automation", "Automation is paused.");
      balsa.client().cluster().addLearner("http://127.0.0.1:" + Ports.free()).await();
      browser.click("button", "Promote");
      browser.see("dialog .note", "should have 1 voter. If it then has more, the automation makes");
      browser.click("dialog button", "Cancel");
      browser.click(".automation button", "Resume");
      browser.answer("Resume");
      browser.see(".automation", "Automation is on.");
    }
  }

  @Test
  @Tag("extended")
  void observersAreShownWithTheirZoneAndDoNotCountForTheMajority() throws Exception {
    String peerUrl = "http://127.0.0.1:" + Ports.free(1)[0];
    try (EmbeddedBalsa balsa =
        EmbeddedBalsa.builder()
            .listen()
            .flag("listen-peer-urls", peerUrl)
            .flag("initial-advertise-peer-urls", peerUrl)
            .flag("balsa-zone", "eu-1")
            .start()) {
      EmbeddedMember voter = balsa.member(0);
      String warning = "If " + voter.name() + " fails, writes stop.";
      try (EmbeddedBalsa observer =
          EmbeddedBalsa.builder()
              .observerOf(balsa.endpoints().get(0))
              .listen()
              .flag("balsa-zone", "eu-2")
              .start()) {
        open(balsa);
        browser.see("1 voter, 1 observer. " + warning);
        browser.see(".member", "eu-1");
        assertTrue(browser.see(".member:has(.observer)", "eu-2").contains("Lag"));
        browser.open(observer.endpoints().get(0) + "/console/#/cluster");
        browser.see("#state", "observer");
        browser.see(".member:has(.observer)", "eu-2");
      }
      open(balsa);
      browser.click("button", "Add a member");
      browser.answer("Add", "input[name=name]", "next", "input[name=url]", "http://127.0.0.1:1");
      browser.click("dialog button", "Close");
      browser.see("1 voter, 1 learner (1 unreachable). " + warning);
    }
  }

  @Test
  @Tag("extended")
  void aMemberThatAnswersButIsLostDoesNotCountAsASpare() throws Exception {
    try (EmbeddedBalsa balsa =
        EmbeddedBalsa.builder().members(3).listen().leaderPriority(0).start()) {
      EmbeddedMember leader = Eventually.present("a leader", balsa::leader);
      EmbeddedMember other = balsa.member(balsa.member(0).equals(leader) ? 1 : 0);
      HealthPolls.awaitFirst(leader, other); // outages before that do not count
      for (int crash = 0; crash < 3; crash++) {
        other.stop();
        seeAnew(leader, "3 voters (1 unreachable).");
        other.start();
        seeAnew(leader, crash < 2 ? "3 voters. Writes continue" : "3 voters (1 flapping). If ");
      }
      String card = browser.see(".member:has(.health)", "3 times in a row");
      assertTrue(card.contains(other.name()) && card.contains("Leader priority"), card);
    }
  }

  /** The page would take seconds to refresh by itself. */
  private void seeAnew(EmbeddedMember member, String text) throws Exception {
    browser.open(member.endpoint() + "/console/#/keys");
    browser.see("No keys yet");
    browser.open(member.endpoint() + "/console/#/cluster");
    browser.see(text);
  }

  @Test
  @Tag("extended")
  void membersAreShownBeforeTheyHaveAnswered() throws Exception {
    try (EmbeddedBalsa balsa = EmbeddedBalsa.builder().listen().start()) {
      browser.open(balsa.endpoints().get(0) + "/console/#/keys");
      browser.see("No keys yet");
      browser.run(
          "const real = fetch; window.fetch = (path, options) => /alarm$|balsa.member$/.test(path)"
              + " ? new Promise(() => {}) : real(path, options); location.hash = '#/cluster'");
      browser.see(".member", "leader");
      assertEquals(0, browser.count(".member button", "Remove"), "the only member");
    }
  }

  @Test
  @Tag("extended")
  void transfersLeadership() throws Exception {
    try (EmbeddedBalsa balsa = EmbeddedBalsa.builder().members(3).listen().start()) {
      EmbeddedMember leader = Eventually.present("a leader", balsa::leader);
      browser.open(leader.endpoint() + "/console/#/cluster");
      browser.click(".member button", "Transfer leadership");
      browser.see("dialog", "Writes pause for a few milliseconds");
      browser.click("dialog button", "Transfer");
      browser.see("#toasts", "is the leader");
      browser.until("it still leads", () -> !leader.isLeader());
      browser.see("#state", "follower");
    }
  }

  @Test
  @Tag("extended")
  void addsAndRemovesAMember() throws Exception {
    try (EmbeddedBalsa balsa = EmbeddedBalsa.builder().listen().start()) {
      open(balsa);
      browser.click("button", "Add a member");
      browser.answer("Add", "input[name=name]", "next", "input[name=url]", "http://127.0.0.1:1");
      browser.see("dialog pre", "--initial-cluster-state existing");
      browser.click("dialog button", "Close");
      browser.see(".member.lost", "not started yet");
      String id = browser.see(".member.lost code", "");
      browser.click(".member.lost button", "Remove");
      browser.answer("Remove", "input", id);
      browser.see("One member");
    }
  }

  @Test
  @Tag("extended")
  void anObserverIsAddedWithTheCommandThatStartsIt() throws Exception {
    try (EmbeddedBalsa balsa = EmbeddedBalsa.builder().listen().start()) {
      open(balsa);
      browser.click("button", "Add a member");
      browser.answer(
          "Add",
          "input[name=name]",
          "reader",
          "input[name=url]",
          "http://127.0.0.1:1",
          "select[name=kind]",
          "Observer");
      assertTrue(browser.see("dialog pre", "--name reader").contains("--balsa-observer"));
      browser.click("dialog button", "Close");
      browser.see("1 voter, 1 observer (1 unreachable).");
    }
  }

  @Test
  @Tag("extended")
  void everyPageSaysThatBackupsFail(@TempDir Path data, @TempDir Path backups) throws Exception {
    try (EmbeddedBalsa balsa =
        EmbeddedBalsa.builder()
            .listen()
            .directory(data)
            .flag("balsa-backup-dir", backups.toString())
            .flag("balsa-backup-interval", "1s")
            .flag("balsa-backup-command", "false {}")
            .start()) {
      browser.open(balsa.endpoints().get(0) + "/console/#/keys");
      browser.see("--balsa-backup-command fails");
    }
  }

  @Test
  @Tag("extended")
  void explainsAndDisarmsAnAlarm() throws Exception {
    try (EmbeddedBalsa balsa = EmbeddedBalsa.builder().listen().start()) {
      balsa.client().kv().put("a", "1").await();
      open(balsa);
      browser.run(
          "return fetch('/v3/maintenance/alarm', {method: 'POST',"
              + " body: '{\"action\":\"ACTIVATE\",\"alarm\":\"NOSPACE\"}'}).then(a => a.status)");
      browser.see(".note", "has no space left");
      browser.click("button", "Compact history");
      browser.click("dialog button", "Compact");
      browser.see("#toasts", "Compacted");
      browser.click("button", "Defragment");
      browser.click("dialog button", "Defragment");
      browser.see("#toasts", "Defragmented");
      browser.click("button", "Clear the alarm");
      browser.miss("has no space left");
    }
  }

  @Test
  void aSnapshotIsSavedAsAFile() throws Exception {
    Path folder = Files.createTempDirectory("balsa-snapshot");
    try (EmbeddedBalsa balsa = EmbeddedBalsa.builder().listen().start()) {
      browser.devTools(
          "Browser.setDownloadBehavior",
          Map.of("behavior", "allow", "downloadPath", folder.toString()));
      open(balsa);
      browser.click("button", "Take a snapshot");
      browser.click("dialog button", "Download");
      browser.see("#toasts", "Saved");
      browser.until("no file in " + folder, () -> !saved(folder).isEmpty());
      assertTrue(saved(folder).endsWith(".db"), saved(folder));
    } finally {
      Files.deleteIfExists(folder.resolve(saved(folder)));
      Files.delete(folder);
    }
  }

  /** The name of the completely downloaded file; empty if there is none yet. */
  private static String saved(Path folder) {
    try (Stream<Path> files = Files.list(folder)) {
      return files
          .map(file -> file.getFileName().toString())
          .filter(name -> name.endsWith(".db"))
          .findFirst()
          .orElse("");
    } catch (IOException e) {
      throw new java.io.UncheckedIOException(e);
    }
  }

  private void open(EmbeddedBalsa balsa) throws IOException {
    browser.open(balsa.endpoints().get(0) + "/console/#/cluster");
  }
}
