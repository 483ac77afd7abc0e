/**
 * Generates load and measures it.
 *
 * <p>A {@link dev.balsa.tools.bench.load.Call} is one request slot: it sends a request, waits for
 * the answer, validates it, and sends the next. A {@link dev.balsa.tools.bench.load.ConnectionLoad}
 * holds the calls of one connection and decides when they send: right after the previous answer, or
 * at a fixed rate. At a fixed rate, latency counts from the moment at which the request
 * <em>should</em> have been sent, so a server that stalls for a second is charged with every
 * delayed request, not just one (no coordinated omission).
 *
 * <pre>
 * fixed rate 1,000/s   due     |1  |2  |3  |4  |5        a call that waits for a free slot: its latency
 *                      sent    |1  |2          |3|4|5    still counts from due to answered
 * </pre>
 *
 * <p>Requests are byte templates in which only keys, revisions or numbers change. A {@link
 * dev.balsa.tools.bench.load.Meter} counts only what completes within the measured time.
 */
package dev.balsa.tools.bench.load;
