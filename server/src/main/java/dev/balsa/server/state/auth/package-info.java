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
 */
package dev.balsa.server.state.auth;
