/**
 * The checkers: they decide from what clients saw whether the guarantees were kept.
 *
 * <pre>
 * Judgement verdict = Checks.judge(history, CheckOptions.DEFAULT);
 * verdict.findings().forEach(System.out::println);       // nothing if all promises were kept
 * </pre>
 *
 * <p>Everything is a pure function from a history to findings, without clock or threads, with
 * memory proportional to the history. {@code jepsen-tests/bin/check FILE...} does the same from a
 * shell.
 *
 * <h2>Linearizability</h2>
 *
 * <p>All writes and all linearizable reads must fit one order: each takes effect at one moment
 * between its invocation and its return, and answers according to the state at that moment. {@link
 * dev.balsa.jepsen.check.Execution} defines what requests do to a {@link
 * dev.balsa.jepsen.check.Model}; {@link dev.balsa.jepsen.check.Search} looks for the order. An
 * operation of unknown outcome may take effect at any moment after its invocation, or never. An
 * example, time from left to right:
 *
 * <pre>
 * c1   |-- put a=1 -&gt; rev 2 --|
 * c2        |-- put a=2 -&gt; unknown ...
 * c3                                |-- get a -&gt; rev 3, a=2 (created 2, version 2) --|
 *
 * c1 claims revision 2. No answer claims revision 3, so it was c2's put; version 2 says that it came
 * after c1's. Order: put 1, put 2, get. Had c3 answered "rev 2, a=2", no order would fit.
 * </pre>
 *
 * <p>Because every answer contains a revision, there is a choice only at revisions that no answer
 * claims. What is known about such a revision ({@link dev.balsa.jepsen.check.Evidence}) rules out
 * most candidates before they are tried. The first search is for an order that also explains what
 * watchers, serializable reads and final readings saw ({@link dev.balsa.jepsen.check.Witnesses}): a
 * serializable read shows one complete state of the past, no acknowledged write is missing at the
 * end, no key exists that no client wrote, and no compaction loses live data. Only if there is no
 * such order are the linearizable answers judged alone. If that fails, {@link
 * dev.balsa.jepsen.check.Shrinker} extracts the smallest failing part.
 *
 * <h2>The other guarantees</h2>
 *
 * <p>Replaying the order gives the {@link dev.balsa.jepsen.check.Timeline}: what happened at each
 * revision. These checkers compare it with the rest of the history:
 *
 * <ul>
 *   <li>{@link dev.balsa.jepsen.check.AllWatches}: ordered, unique, atomic, reliable, resumable,
 *       bookmarkable; filters and previous versions.
 *   <li>{@link dev.balsa.jepsen.check.LeaseJudge}: never early by the client's clock, all keys in
 *       one revision, gone in the end.
 *   <li>{@link dev.balsa.jepsen.check.Convergence}: all members hold the same.
 * </ul>
 *
 * <p>Not judged: keep-alives and time-to-live as part of the linearizable order (etcd answers them
 * from the leader's own clock and state), ranges with sort orders or revision filters, and puts
 * that ignore value or lease (the format does not have them).
 *
 * <h2>Tests of the checkers</h2>
 *
 * <p>The checkers themselves are tested with fixed examples of each kind of violation, and against
 * a deliberately naive checker. They must also accept random correct runs, and reject the same runs
 * after one answer was made impossible.
 */
package dev.balsa.jepsen.check;
