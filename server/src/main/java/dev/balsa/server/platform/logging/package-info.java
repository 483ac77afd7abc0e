/**
 * The server's log.
 *
 * <p>Code logs through {@link dev.balsa.server.platform.logging.Log}: a fixed sentence that can be
 * searched for, and fields with the details. Messages go to {@link java.lang.System.Logger}; the
 * embedding application chooses which framework receives them.
 *
 * <p>The server process uses {@link dev.balsa.server.platform.logging.ServerLogging}, which writes
 * one JSON object per line to stderr with the keys of zap, as etcd does.
 *
 * <pre>{@code
 * Log -> System.Logger -> java.util.logging -> LineHandler -> LineQueue -> stderr
 *                         gRPC ----^           (one line)     (bounded, own thread)
 *
 * {"level":"info","ts":"2026-01-02T03:04:05.678901Z","caller":"member/Member.java:61","msg":"became leader","term":2}
 * }</pre>
 *
 * <p>Lines wait in memory until they are written, so a thread that logs never waits for a terminal.
 * If too many wait, lines are dropped, and a later line reports how many.
 */
package dev.balsa.server.platform.logging;
