package dev.balsa.server.cluster.join;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.server.cluster.join.JoinProto.Peer;
import dev.balsa.server.cluster.join.JoinProto.Proposal;
import dev.balsa.server.cluster.join.JoinProto.Report;
import dev.balsa.server.cluster.join.JoinProto.Report.BackupState;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class FoundingTest {

  private final Report.Builder a = empty("a", 1);
  private final Report.Builder b = empty("b", 2);
  private final Report.Builder c = empty("c", 3);

  private static Report.Builder empty(String name, long id) {
    return Report.newBuilder()
        .setVoters(3)
        .setListed(true)
        .setBackups(BackupState.ABSENT)
        .setSelf(
            Peer.newBuilder().setId(id).setName(name).addUrls("http://" + name).setMayFound(true));
  }

  private static Founding.Step next(Report.Builder self, Report.Builder... others) {
    return Founding.next(
        self.build(), Arrays.stream(others).map(Report.Builder::build).toList(), 3);
  }

  private static Proposal accept(Report.Builder self, Report.Builder... others) {
    Proposal proposal = assertInstanceOf(Founding.Accept.class, next(self, others)).proposal();
    self.setAccepted(proposal);
    return proposal;
  }

  private static void assertWaits(String words, Founding.Step step) {
    String reason = assertInstanceOf(Founding.Wait.class, step).reason();
    assertTrue(reason.contains(words), reason);
  }

  private static List<String> founders(Proposal proposal) {
    return proposal.getFoundersList().stream().map(Peer::getName).toList();
  }

  @Test
  void aFounderStartsOnlyWhenAllHaveAcceptedTheSameProposal() {
    assertEquals(accept(a, b, c), accept(b, a, c));
    assertWaits("yet to be accepted by c", next(a, b, c));
    accept(c, a, b);
    assertInstanceOf(Founding.Agreed.class, next(a, b, c));
  }

  @Test
  void aWipedFounderMakesTheOthersStartOverInALaterRound() {
    Proposal first = accept(a, b, c);
    accept(b, a, c);
    Report.Builder wiped = empty("c", 4);
    Proposal second = accept(wiped, a, b);
    assertTrue(second.getRound() > first.getRound());
    assertEquals(second, accept(a, b, wiped));
    assertTrue(Reports.clusterId(first) != Reports.clusterId(second));
  }

  @Test
  void aClusterBeginsRaisedIfAllFoundersAreEphemeralAndNoParticipantWouldStopAtTheCommand() {
    List.of(a, b, c)
        .forEach(each -> each.getSelfBuilder().setEphemeral(true).setRaisesRevision(true));
    assertTrue(Identity.beginsRaised(accept(a, b, c)));
    Report.Builder older = empty("d", 4);
    older.getSelfBuilder().setEphemeral(true);
    assertFalse(Identity.beginsRaised(accept(a, b, c, older)));
    c.getSelfBuilder().setEphemeral(false);
    assertFalse(Identity.beginsRaised(accept(a, b, c)));
  }

  @Test
  void membersThatMayNotFoundDoNotCount() {
    c.getSelfBuilder().setMayFound(false);
    assertWaits("takes 3 members, and the join list leads to 2", next(a, b, c));
    assertEquals(List.of("a", "b", "d"), founders(accept(c, a, b, empty("d", 4))));
  }

  @Test
  void differentNumbersOfVotersFoundNothing() {
    assertWaits("--balsa-voters is 3 here and different on c", next(a, b, c.setVoters(5)));
  }

  @Test
  void theFoundersComeFromAsManyZonesAsPossible() {
    Report.Builder d = empty("d", 4);
    d.getSelfBuilder().setZone("east");
    assertEquals(List.of("a", "d", "b"), founders(accept(a, b, c, d)));
  }

  @Test
  void membersDoNotChooseBetweenTheBackupsOfUnrelatedClusters() {
    a.setBackups(BackupState.RESTORABLE).setBackupFreshness(2).addBackupFoundings(0xf2);
    b.setBackups(BackupState.RESTORABLE).setBackupFreshness(1).addBackupFoundings(0xf1);
    assertWaits("b at http://b and a at http://a have different backups", next(c, a, b));

    a.addBackupFoundings(0xf1); // by the record of a restore
    assertEquals(List.of("a"), founders(accept(c, a, b)));

    b.setBackups(BackupState.BLOCKING).setBackupReason("several").setBackupsDisputed(true);
    assertWaits("b at http://b says: several", next(a, b, c));
  }

  @Test
  void backupsOnOneMemberPreventAnEmptyClusterAndTheNewestIsRestored() {
    assertWaits("has not finished on c", next(a, b, c.setBackups(BackupState.UNCHECKED)));
    c.setBackups(BackupState.BLOCKING).setBackupReason("restore it");
    assertWaits("c at http://c says: restore it", next(a, b, c));
    assertWaits("in Kubernetes, delete their pods", next(a, b, c));
    a.setBackups(BackupState.RESTORABLE).setBackupFreshness(7);
    b.setBackups(BackupState.RESTORABLE).setBackupFreshness(9);
    Proposal proposal = accept(a, b, c);
    assertTrue(proposal.getRestore());
    assertEquals(List.of("b"), founders(proposal));
  }

  @Test
  void aMemberThatDnsNoLongerShowsHoldsUpTheFoundingForGoodIfItHadData() {
    KnownPeers known = new KnownPeers(10);
    known.missingFrom(List.of(b.build(), c.setHasData(true).build()), 0);
    assertEquals(2, known.missingFrom(List.of(), 10).size());
    assertEquals(1, known.missingFrom(List.of(), 1_000).size());
    assertEquals(List.of(), known.missingFrom(List.of(empty("c", 4).build()), 1_001));
  }
}
