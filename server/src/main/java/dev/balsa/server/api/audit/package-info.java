/**
 * The audit log: who requested what, one JSON line per request.
 *
 * <pre>
 *   call begins   AuditedRequest   keeps the user and the loggable fields     event loop
 *   call ends     AuditedRequest   keeps result, duration, response           event loop
 *   end of turn   LineWriter       writes the lines of all calls that ended   event loop
 *   50 ms later   LineQueue        many lines in one write                    the queue's thread
 *
 * {"time":"2026-01-02T03:04:05.678901Z","method":"DeleteRange","user":"ann","client":"10.0.0.7:41234",
 *  "key":"app/","range_end":"app0","revision":57,"deleted":12,"result":"OK","duration_ms":0.412}
 * </pre>
 *
 * <p>{@link dev.balsa.server.api.audit.RequestDescriber} chooses the fields that are logged, from
 * the request as the server parses it.
 *
 * <p>A key in valid UTF-8 is a normal JSON string. Other keys are written as {@code key_escaped},
 * with {@code \xff} for bytes outside of valid characters and {@code \\} for a backslash, so that
 * two different keys never look the same, unless they are cut.
 *
 * <p>{@code writes} includes logins and snapshots; {@code reads} includes health checks, the
 * console and {@code top}. Prefixes do not filter requests without keys, such as one that was
 * refused unread. A new file is readable only by its owner; rotation keeps other permissions.
 *
 * <ul>
 *   <li>The field {@code user} appears only with authentication, and {@code cn} only if the client
 *       has a certificate. {@code "by":"server"} marks changes such as the expiry of a lease.
 *   <li>A cancelled request has a second line if it took effect all the same.
 *   <li>Keys and names are cut off after 16 KiB. A field such as {@code key_bytes} then gives the
 *       full length. {@code more_ops} marks a transaction cut after 3 MiB.
 *   <li>Lines that could not be written are counted in {@code dropped_lines}.
 *   <li>Each attempt of an exactly-once write has a line, although only one has an effect.
 * </ul>
 */
package dev.balsa.server.api.audit;
