package dev.balsa.tools.balsactl;

import dev.balsa.server.state.command.ClusterStatusProto.ClusterStatus;
import dev.balsa.server.state.command.ClusterStatusProto.ClusterStatus.Member;
import dev.balsa.tools.output.ControlCharacters;
import dev.balsa.tools.output.Table;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Formats the output of {@code balsactl cluster status}. */
record ClusterStatusView(ClusterStatus status) {

  /** A summary, and the table of members. */
  List<String> lines() {
    List<String> lines = new ArrayList<>();
    lines.add("Cluster:     " + Long.toHexString(status.getClusterId()) + seenFrom());
    lines.add("Leader:      " + (status.getLeader() == 0 ? "none" : nameOf(status.getLeader())));
    lines.add("Voters:      " + count("voter") + configured());
    lines.add("Observers:   " + count("observer"));
    if (status.getMembersList().stream().anyMatch(member -> !member.getZone().isEmpty())) {
      lines.add("Zones:       " + zones());
    }
    lines.add("Survives:    " + tolerance());
    lines.add("Automation:  " + automation());
    releases().forEach(release -> lines.add("Release:     " + release));
    if (!status.getWaitingFor().isEmpty()) {
      lines.add("Waiting for: " + status.getWaitingFor());
    }
    if (status.getOtherClusterId() != 0) {
      lines.add(
          "ALARM:       cluster %x has the same name and answers at --balsa-join; stop one of them"
              .formatted(status.getOtherClusterId()));
    }
    for (ClusterStatus.Notice notice : status.getNoticesList()) {
      lines.add((notice.getAlarm() ? "ALARM:       " : "Notice:      ") + notice.getText());
    }
    for (Member member : status.getMembersList()) {
      if (!member.getHealthDetail().isEmpty()) {
        lines.add(
            "Problem:     %s is %s: %s"
                .formatted(nameOf(member.getId()), member.getHealth(), member.getHealthDetail()));
      }
    }
    lines.replaceAll(ControlCharacters::escape);
    lines.addAll(members().asciiLines());
    return lines;
  }

  /** Voters first. */
  Table members() {
    return new Table(
        List.of("NAME", "ID", "ROLE", "ZONE", "STATE", "APPLIED INDEX", "PEER ADDRS"),
        status.getMembersList().stream()
            .sorted(Comparator.comparing(Member::getRole).reversed().thenComparing(Member::getName))
            .map(this::row)
            .toList());
  }

  private List<String> row(Member member) {
    return List.of(
        member.getName(),
        Long.toHexString(member.getId()),
        member.getId() == status.getLeader() ? "leader" : member.getRole(),
        member.getZone(),
        state(member),
        member.getAppliedIndex() == 0 ? "" : Long.toUnsignedString(member.getAppliedIndex()),
        String.join(",", member.getPeerUrlsList()));
  }

  private static String state(Member member) {
    String state =
        switch (member.getHealth()) {
          case "healthy" -> member.getStopping() ? "stopping" : "up";
          case "unreachable" -> member.getStopping() ? "stopped" : "unreachable";
          default -> member.getHealth();
        };
    boolean hasPriority = member.hasLeaderPriority() && member.getLeaderPriority() != 1;
    return state
        + (member.getEphemeral() ? ", temporary data" : "")
        + (hasPriority ? ", leader priority " + member.getLeaderPriority() : "");
  }

  private String seenFrom() {
    return ", as seen from " + nameOf(status.getMemberId());
  }

  private String nameOf(long id) {
    return status.getMembersList().stream()
        .filter(member -> member.getId() == id && !member.getName().isEmpty())
        .map(Member::getName)
        .findFirst()
        .orElse(Long.toHexString(id));
  }

  private List<Member> withRole(String role) {
    return status.getMembersList().stream().filter(each -> each.getRole().equals(role)).toList();
  }

  private String count(String role) {
    List<Member> members = withRole(role);
    TreeMap<String, Integer> counts = new TreeMap<>();
    members.forEach(member -> counts.merge(member.getHealth(), 1, Integer::sum));
    counts.remove("healthy");
    String problems =
        counts.entrySet().stream()
            .map(each -> each.getValue() + " " + each.getKey())
            .collect(Collectors.joining(", "));
    return members.size() + (problems.isEmpty() ? "" : " (" + problems + ")");
  }

  private String configured() {
    return status.getSelfManaging() ? ", " + status.getConfiguredVoters() + " configured" : "";
  }

  private String zones() {
    TreeMap<String, Integer> voters = new TreeMap<>();
    for (Member member : status.getMembersList()) {
      String zone = member.getZone().isEmpty() ? "no zone" : member.getZone();
      voters.merge(zone, member.getRole().equals("voter") ? 1 : 0, Integer::sum);
    }
    return voters.entrySet().stream()
        .map(zone -> zone.getKey() + " (" + voters(zone.getValue()) + ")")
        .collect(Collectors.joining(", "));
  }

  /** The releases of the members that responded; with their names if they differ. */
  private List<String> releases() {
    TreeMap<String, List<String>> names = new TreeMap<>();
    for (Member member : status.getMembersList()) {
      if (member.getSupportedFormat() != 0) {
        String release = member.getRelease().isEmpty() ? "an older one" : member.getRelease();
        names.computeIfAbsent(release, key -> new ArrayList<>()).add(nameOf(member.getId()));
      }
    }
    return names.size() == 1
        ? List.copyOf(names.keySet())
        : names.entrySet().stream()
            .map(
                each ->
                    each.getKey()
                        + " on "
                        + each.getValue().stream().sorted().collect(Collectors.joining(", ")))
            .toList();
  }

  private String tolerance() {
    int spare = status.getFailuresTolerated();
    if (spare < 0) {
      return "no quorum: writes wait for the return of " + voters(-spare);
    }
    return spare == 0 ? "no failure of a voter" : "the failure of " + voters(spare);
  }

  private String automation() {
    if (!status.getSelfManaging()) {
      return "off";
    }
    return status.getPaused() ? "paused" : "on";
  }

  private static String voters(int count) {
    return count + (count == 1 ? " voter" : " voters");
  }
}
