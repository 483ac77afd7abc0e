package dev.balsa.server.cluster.join;

import dev.balsa.server.cluster.join.JoinContext.Answer;
import dev.balsa.server.cluster.join.JoinProto.Report;
import dev.balsa.server.cluster.join.JoinProto.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/** One attempt to resolve the join list and to get a report from each address. Agent only. */
final class Survey {

  private static final long RESOLVE_MILLIS = 5_000;

  /**
   * What a survey has found.
   *
   * @param answers from other members of this cluster's name, one for each process
   * @param silent the addresses of the join list without an answer, each with the reason
   * @param addresses the size of the join list, with one address for each unresolved name
   * @param foreign how many addresses belong to members of other names
   * @param foundSelf whether the join list leads to this member
   */
  record Result(
      List<Answer> answers, List<String> silent, int addresses, int foreign, boolean foundSelf) {}

  private final JoinContext context;
  private final Report self;
  private final CallTimeouts timeouts;
  private final boolean patient;
  private final boolean awaitsEveryCall;

  /** The calls under way, with the time until which this survey waits for each. */
  private final Map<String, Long> pending = new TreeMap<>();

  private final Map<String, Answer> outcomes = new TreeMap<>();

  /** Null until DNS has answered. */
  private JoinNetwork.Resolution resolution;

  private final long resolveUntilNanos;

  /** What DNS has answered after the end of this survey; null if nothing. */
  private JoinNetwork.Resolution late;

  private long lateUntilNanos;
  private boolean ended;

  /**
   * @param previous the survey before this one, or null. If DNS has just answered it, too late,
   *     this one takes that answer: a resolver whose first server is down needs five seconds every
   *     time
   */
  Survey(JoinContext context, Phase phase, CallTimeouts timeouts, Survey previous) {
    this.context = context;
    this.self = phase.report();
    this.timeouts = timeouts;
    this.patient = phase.isPatient();
    this.awaitsEveryCall = phase.awaitsEveryCall();
    this.resolveUntilNanos = context.now() + TimeUnit.MILLISECONDS.toNanos(RESOLVE_MILLIS);
    phase.otherUrls().forEach(this::ask);
    if (previous != null && previous.late != null && context.now() - previous.lateUntilNanos < 0) {
      resolved(previous.late);
    } else {
      context.network().resolve(found -> context.driver().post(() -> resolved(found)));
    }
  }

  private void resolved(JoinNetwork.Resolution found) {
    if (ended) {
      late = found;
      lateUntilNanos = context.now() + TimeUnit.MILLISECONDS.toNanos(RESOLVE_MILLIS);
      return;
    }
    resolution = found;
    found.urls().forEach(this::ask);
  }

  private void ask(String url) {
    if (isOwn(url) || outcomes.containsKey(url) || pending.containsKey(url)) {
      return;
    }
    long askedNanos = context.now();
    long waitMillis = awaitsEveryCall ? timeouts.callMillis() : timeouts.waitMillis(url, patient);
    pending.put(url, askedNanos + TimeUnit.MILLISECONDS.toNanos(waitMillis));
    context.call(
        url,
        Request.newBuilder().setFrom(self),
        timeouts.callMillis(),
        answer -> {
          timeouts.note(url, answer.reply() != null, context.now() - askedNanos);
          pending.remove(url);
          outcomes.put(url, answer);
          if (isFellowFounder(answer)) {
            answer.report().getSelf().getUrlsList().forEach(this::ask);
          }
        });
  }

  private boolean isFellowFounder(Answer answer) {
    return !self.getHasData()
        && answer.reply() != null
        && !answer.report().getHasData()
        && !isForeign(answer)
        && context.trusts(answer.proof());
  }

  /**
   * Why Raft could not reach a member, which it dials at an advertised URL and not at the address
   * in the join list; empty if it could.
   */
  private Optional<String> unreachable(Report member) {
    String problem = "";
    for (String url : member.getSelf().getUrlsList()) {
      Answer answer =
          outcomes.getOrDefault(
              url, Answer.failure(url, isOwn(url) ? "so does this member" : "timed out"));
      if (answer.reply() != null && answer.report().getProcess() == member.getProcess()) {
        return Optional.empty();
      }
      problem =
          "%s (%s advertises it: %s)"
              .formatted(
                  url,
                  member.getSelf().getName(),
                  answer.reply() == null ? answer.error() : "another member answers");
    }
    return Optional.of(problem);
  }

  private boolean isOwn(String url) {
    return context.config().peerUrls().contains(url);
  }

  boolean isOver() {
    long nowNanos = context.now();
    return resolution == null
        ? nowNanos - resolveUntilNanos >= 0
        : pending.values().stream().allMatch(untilNanos -> nowNanos - untilNanos >= 0);
  }

  /** Ends the survey. */
  Result end() {
    ended = true;
    pending.keySet().forEach(timeouts::noteSilence);
    Map<Long, Answer> byProcess = new TreeMap<>();
    for (Answer answer : outcomes.values()) {
      if (answer.reply() != null && !isForeign(answer) && !isSelf(answer)) {
        byProcess.putIfAbsent(answer.report().getProcess(), answer);
      }
    }
    List<Answer> answers = List.copyOf(byProcess.values());
    if (resolution == null || (resolution.urls().isEmpty() && resolution.unresolved().isEmpty())) {
      return new Result(answers, List.of("the join list (no answer from DNS)"), 1, 0, false);
    }
    List<String> silent = new ArrayList<>();
    resolution.unresolved().forEach(name -> silent.add(name + " (the name does not resolve)"));
    Set<String> urls = new TreeSet<>(resolution.urls());
    int foreign = 0;
    boolean foundSelf = false;
    for (String url : urls) {
      Answer answer = outcomes.getOrDefault(url, Answer.failure(url, "timed out"));
      if (isOwn(url) || (answer.reply() != null && isSelf(answer))) {
        foundSelf = true;
      } else if (answer.reply() == null) {
        silent.add(url + " (" + answer.error() + ")");
      } else if (isForeign(answer)) {
        foreign++;
      }
    }
    if (silent.isEmpty()) {
      answers.stream()
          .filter(this::isFellowFounder)
          .forEach(answer -> unreachable(answer.report()).ifPresent(silent::add));
    }
    int addresses = urls.size() + resolution.unresolved().size();
    return new Result(answers, List.copyOf(silent), addresses, foreign, foundSelf);
  }

  private boolean isSelf(Answer answer) {
    return answer.report().getProcess() == context.process();
  }

  private boolean isForeign(Answer answer) {
    return !answer.report().getClusterName().equals(self.getClusterName());
  }
}
