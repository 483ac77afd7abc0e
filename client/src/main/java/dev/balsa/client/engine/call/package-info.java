/**
 * Unary requests. The {@link dev.balsa.client.engine.call.Dispatcher} is the way in; the
 * documentation of {@code dev.balsa.client.engine} follows one write through this package.
 *
 * <pre>
 *   Dispatcher        takes the monitor for each event, and then carries out its effects
 *   DispatchCore      the state of all requests: events go in, and effects come out
 *     RequestQueue      the one place where a request waits
 *     SendCondition     whether it may be sent
 *     SendingTurn       keeps the order while attempts are started outside the monitor
 *     WriteOrder        keeps the order when writes move to another connection or token
 *     WriteTickets      write IDs, with TicketPolicy, WriteIdentity and WriteSlot
 *     Retries           what follows a failed attempt
 *     NextAlarm         the end of the next wait
 *   Attempt           one gRPC call
 *   TokenCache        the login, which streams share
 * </pre>
 *
 * <p>The order of writes follows from the queue. A write is sent only when no unsent one is ahead
 * of it, whatever that one waits for. A write whose token was refused counts as unsent again. Reads
 * pass writes that wait for anything but room. A login and a ticket are reads that need no room, so
 * they pass all.
 */
package dev.balsa.client.engine.call;
