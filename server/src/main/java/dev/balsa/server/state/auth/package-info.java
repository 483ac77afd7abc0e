/**
 * Authentication and authorization: users, roles, tokens and permission checks.
 *
 * <p>Users have roles, roles have permissions, a permission is for a range of keys. All of this is
 * replicated: {@link dev.balsa.server.state.auth.AuthState} makes changes when their log entries
 * are applied, in the same batch of the store as all other data, and every change creates an
 * immutable {@link dev.balsa.server.state.auth.AuthSnapshot} with the next <em>auth revision</em>.
 *
 * <pre>
 *   Authenticate("alice", password)
 *     verify password against bcrypt hash         in the background, on the receiving member
 *     log entry: alice, "xKqWmBTcaLgPzdRe"         never contains the password
 *     applied at index 42: token "xKqWmBTcaLgPzdRe.42" belongs to alice, on every member
 *
 *   Put("a", token "xKqWmBTcaLgPzdRe.42")
 *     token -> alice, at auth revision 7
 *     may alice write "a"?                         first check: rejected requests never enter the log
 *     log entry: the put, header { alice, 7 }
 *     applied: is the auth revision still 7? may alice write "a"?      this check decides
 *     no longer 7: the receiving member authenticates alice again, and proposes again
 * </pre>
 *
 * <p>The revision in the header closes the gap between the two checks: after a user has lost a
 * permission or a role, or their password was changed, none of their earlier requests can be
 * applied.
 *
 * <p>{@link dev.balsa.server.state.auth.Authority} authenticates callers by their {@link
 * dev.balsa.server.state.auth.Credentials}: a token (simple tokens known to every member, or signed
 * JSON Web Tokens), or the common name of the client certificate. {@link
 * dev.balsa.server.state.auth.RequiredPermissions} checks the permissions that a request needs.
 *
 * <p>While authentication is disabled, this costs one volatile read for each request. While it is
 * enabled, a permission check takes a look-up, one binary search for all small roles of the user,
 * and one for each large role.
 *
 * <h2>Simple tokens</h2>
 *
 * <p>A stream that keeps a lease alive counts as a use of its token. Renewing a lease needs a valid
 * token, as in etcd since 3.6.9.
 *
 * <ul>
 *   <li>The 16,384 most recently used tokens survive restarts. None survives a restore.
 *   <li>A token does not expire at exactly the same moment on all members: the time of its last use
 *       that they share can be behind by a tenth of the TTL, and their clocks may differ.
 *   <li>If a member is cut off while a user logs in elsewhere, that member counts the token's TTL
 *       from the moment it catches up, as in etcd. It may therefore accept a token that the other
 *       members reject as expired.
 *   <li>A member holds up to 250,000 tokens in memory. With less than 256 MiB of heap, it holds one
 *       for each kB of heap, and at least 16,384. Each takes 200 bytes from the memory for work.
 *       Beyond the limit, the user with the most tokens loses the least recently used one, and a
 *       warning names that user.
 *   <li>After you delete a role, its users' tokens do not survive a restart of a member until they
 *       have been used again.
 *   <li>A log-out in the console ends a token only at that member, and only until it restarts.
 *   <li>Tokens survive restarts only from cluster format 3 on.
 * </ul>
 *
 * <h2>JSON Web Tokens</h2>
 *
 * <p>The methods are RS, PS, ES, HS and EdDSA. A member with only the {@code pub-key} accepts
 * tokens, but cannot issue them. {@code pub-key} may hold several keys or certificates; the
 * authorities of a certificate's chain do not count. An {@code HS} method has only the secret in
 * {@code priv-key}. After a member restarts or receives a snapshot, it may reject older tokens when
 * any user or role changes.
 *
 * <ul>
 *   <li>A member reads changed key files when a client next uses a token, at most every tenth of a
 *       second. If {@code pub-key} lacks the public key of {@code priv-key}, it keeps all its
 *       previous keys.
 *   <li>A new {@code HS} secret of less than 32 bytes counts as half written, unless the previous
 *       secret was as short.
 *   <li>Streams that are open keep their user. To stop someone who has a token, also change that
 *       user's password.
 *   <li>With an {@code HS} method, or without {@code pub-key}, members refuse each other's tokens
 *       until all have the new file, so copy it quickly. Balsa's Java client then repeats a request
 *       at the member that has issued its token, unless a proxy routes each request by itself.
 *       Other clients may stall or fail for that time.
 * </ul>
 *
 * <h2>Watches</h2>
 *
 * <ul>
 *   <li>A watch, or the observation of an election, ends with an error when its user may no longer
 *       read its whole range. It gets no event from after that change. The Java client's caches
 *       then throw {@code NotAllowedException}. etcd's Go client closes the watch's channel, and
 *       reports the error when you watch again.
 *   <li>A range stream or a snapshot is checked before each part, and a lease's keep-alive stream
 *       at each renewal.
 *   <li>If a watch's token is revoked, as by a new password, or a member cannot tell who its user
 *       is, the member ends the stream with {@code UNAVAILABLE}, like a lost connection. That can
 *       happen after {@code auth enable}, or when the member catches up by a snapshot. Clients then
 *       log in and resume their watches. The exception is etcdctl 3.4, which never logs in if it
 *       was started while authentication was off.
 * </ul>
 *
 * <p>With {@code --balsa-recheck-watches=false}, a member checks a watch only when it begins, as
 * etcd does, so even a deleted user keeps receiving events.
 *
 * <h2>The password cache</h2>
 *
 * <p>A member uses half of its cores for bcrypt, and at least one.
 *
 * <p>After a bcrypt check, a member keeps an HMAC-SHA-256 of the password for 20 minutes, so that a
 * repeated log-in is cheap. The key is random, and the member neither stores nor sends the key or
 * the hashes. An entry belongs to the user's stored hash, so it never matches after you change the
 * password or delete the user. There is room for 16,384 right passwords and, separately, for eight
 * wrong ones of each of 1,024 users.
 *
 * <ul>
 *   <li><b>Guessing over the network is no faster.</b> A member looks a password up only on a
 *       thread that is free to run bcrypt. A miss then runs bcrypt, even if its call is cancelled,
 *       and the user's other log-ins wait for it. Response times can reveal that a user has logged
 *       in recently, or that someone else has tried the same wrong password.
 *   <li><b>A copy of the member's memory is worth more.</b> With a heap dump, a core dump or swap,
 *       an attacker can test guesses for the cached passwords at the speed of SHA-256 instead of
 *       bcrypt. Long random passwords withstand that. Even without the cache, such a copy holds
 *       valid tokens, and may hold the passwords of recent requests.
 * </ul>
 *
 * <p>{@code --balsa-password-cache=false} turns the cache off. Equal log-ins then share a check
 * only if they wait at the same time.
 *
 * <p>When many clients reconnect together, the cache lets a member check each user's password only
 * once. etcd's Go client does not renew its leases until it has logged in, so their TTL must
 * outlast those checks.
 */
package dev.balsa.server.state.auth;
