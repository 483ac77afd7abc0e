package dev.balsa.server.member.health;

import dev.balsa.server.state.command.ClusterStatusProto.ClusterStatus.Notice;
import dev.balsa.server.state.command.HealthProto.HealthReport;
import dev.balsa.server.state.command.HealthProto.HealthReport.Finding;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;

/**
 * The problems that this member has found, in itself or in others, and its notices for operators.
 * They stay until they are cleared or the member stops, and show in the status of every member.
 * Thread-safe.
 */
public final class HealthBoard {

  private record Key(long memberId, Condition condition) {}

  private final Map<Key, String> findings =
      new TreeMap<>(Comparator.comparingLong(Key::memberId).thenComparing(Key::condition));
  private final Map<String, Notice> notices = new TreeMap<>();
  private final Map<String, BooleanSupplier> conditions = new TreeMap<>();

  /** Null until it has been measured. */
  private HealthReport.Heap heap;

  private HealthReport.Space space;
  private int tlsReloads;
  private List<Long> refusedPeers = List.of();

  /**
   * Records that a member is in a condition. The leader acts only on what it finds itself, and on
   * what a member says about itself.
   *
   * @param detail the evidence or the way out, in lower case and without a full stop
   */
  public synchronized void report(long memberId, Condition condition, String detail) {
    findings.put(new Key(memberId, condition), detail);
  }

  /** Withdraws a {@link #report}, if there is one. */
  public synchronized void clear(long memberId, Condition condition) {
    findings.remove(new Key(memberId, condition));
  }

  /** Withdraws all reports about a member that has left. */
  public synchronized void forget(long memberId) {
    findings.keySet().removeIf(key -> key.memberId() == memberId);
  }

  /**
   * Adds a line to the cluster's status, in place of this member's previous one of that kind. Equal
   * lines of several members show once.
   *
   * @param kind a short constant such as {@code upgrade}, which becomes the label of a metric
   */
  public synchronized void notice(String kind, String text) {
    notices.put(kind, Notice.newBuilder().setKind(kind).setText(text).build());
  }

  /** As {@link #notice}, but shown only while a condition holds, which must not block. */
  public synchronized void noticeWhile(BooleanSupplier shown, String kind, String text) {
    notice(kind, text);
    conditions.put(kind, shown);
  }

  /** As {@link #notice}, for something that needs an operator; an alert rule fires for it. */
  public synchronized void alarm(String kind, String text) {
    notices.put(kind, Notice.newBuilder().setKind(kind).setText(text).setAlarm(true).build());
  }

  /** Whether this member has a notice or an alarm of that kind. */
  public synchronized boolean has(String kind) {
    return notices.containsKey(kind);
  }

  /** Withdraws this member's notice or alarm of that kind, if there is one. */
  public synchronized void clear(String kind) {
    notices.remove(kind);
  }

  /** Sets what this member reports about its heap and its history. */
  public synchronized void setSpace(HealthReport.Heap newHeap, HealthReport.Space newSpace) {
    heap = newHeap;
    space = newSpace;
  }

  /** Sets how often this member has reloaded the TLS files of its peer port. */
  public synchronized void setTlsReloads(int count) {
    tlsReloads = count;
  }

  /** Sets the members to which this one cannot open a new TLS connection. */
  public synchronized void setRefusedPeers(Collection<Long> memberIds) {
    refusedPeers = List.copyOf(memberIds);
  }

  /** The notices, and the findings about the given members. */
  public synchronized HealthReport.Builder toReport(LongPredicate isMember) {
    HealthReport.Builder report = HealthReport.newBuilder();
    notices.values().stream()
        .filter(each -> conditions.getOrDefault(each.getKind(), () -> true).getAsBoolean())
        .forEach(report::addNotices);
    report.setTlsReloads(tlsReloads).addAllRefusedPeers(refusedPeers);
    if (heap != null) {
      report.setHeap(heap).setSpace(space);
    }
    findings.forEach(
        (key, detail) -> {
          if (isMember.test(key.memberId())) {
            report.addFindings(finding(key.memberId(), new MemberHealth(key.condition(), detail)));
          }
        });
    return report;
  }

  /** A member's health in the form of a report. */
  public static Finding finding(long memberId, MemberHealth health) {
    return Finding.newBuilder()
        .setMember(memberId)
        .setCondition(health.condition().label())
        .setDetail(health.detail())
        .build();
  }
}
