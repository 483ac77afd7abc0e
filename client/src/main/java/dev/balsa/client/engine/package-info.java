/**
 * The engine below the client's API: connections, requests, logins, write IDs and retries. This
 * package and those in it are internal: applications must not use them, and any release may change
 * them. They name no type of {@code dev.balsa.client}.
 *
 * <h2>Packages</h2>
 *
 * Each uses only those below it.
 *
 * <pre>
 *   engine       Engine connects the parts. Locks see it as ClientContext, without its connections
 *   call         unary requests: the queue, logins, write IDs, attempts and retries
 *   restore      notices that the cluster was restored from a backup
 *   connection   endpoints, their connections and their health; FailoverPolicy makes the decisions,
 *                and IdentityCheck keeps the client in one cluster
 *   transport    gRPC's channels and event loops
 *   threads      the timer, and the threads for callbacks
 *   failure      what a gRPC status means: a Failure of some kind, and whether to retry
 *   settings     what the builder was given
 * </pre>
 *
 * <h2>The path of one write</h2>
 *
 * <ol>
 *   <li>{@code Kv.put} builds the protobuf message. {@code Calls} gives it to {@code
 *       Dispatcher.send} as a {@code Request}, with a {@code ReplyDelivery} as the listener that
 *       will complete the caller's {@code Reply}.
 *   <li>The dispatcher makes a {@code Call} of it. Under its monitor, it hands that to the {@code
 *       DispatchCore} as the event {@code submitted}.
 *   <li>The core puts the call into the {@code RequestQueue}. When it has room among the requests
 *       in flight, the {@code SendCondition} says whether it may be sent. A write needs a token, no
 *       unsent write ahead of it, a healthy connection and a write ID. Usually it has all that at
 *       once. Otherwise it stays where it is, and is checked again whenever something has changed.
 *   <li>The core answers with the effect {@code Send}. The thread that brought the event carries it
 *       out in {@code Dispatcher.perform}, outside the monitor. That is the caller's thread unless
 *       the write had to wait. {@code Attempt.start} calls {@code Connection.newRequest}, which
 *       leads through the application's interceptors to a gRPC channel, and so to the socket or to
 *       an embedded member.
 *   <li>The response becomes the event {@code answered}. The core frees the call's room, sends what
 *       has waited for it, and gives the effect {@code Succeed}, which calls the listener.
 *   <li>An error becomes the event {@code failed}. {@code Retries} ends the call, or returns it to
 *       the queue. If there is neither a response nor an error, the {@code FailoverPolicy} has a
 *       copy with the same write ID sent to another member, at one of the timer's ticks.
 * </ol>
 *
 * <h2>Who owns what</h2>
 *
 * <p>The core owns everything about requests. Any thread may bring it an event, but only one at a
 * time, and no callback, interceptor or I/O runs inside it. It reads the token and the state of the
 * connections, which streams need too, and tells both about failed attempts. Only the timer
 * replaces connections.
 *
 * <p>Streams are not requests: a {@link dev.balsa.client.engine.StreamOpener} keeps those of one
 * kind open, under a monitor of its own.
 */
package dev.balsa.client.engine;
