/**
 * The web console: its pages, and the calls that they need in addition to the gateway.
 *
 * <pre>
 *   GET  /                 redirects a browser to /console/; other clients get etcd's answer
 *   GET  /console/...      the static files, from the jar
 *   POST /balsa/...        calls, also for other programs
 * </pre>
 *
 * <p>The pages are modules of plain JavaScript that call the gateway ({@code /v3/...}) with the
 * user's permissions; the server keeps no state for them. The calls follow the gateway's
 * conventions: bytes are base64, 64-bit numbers strings, the token is in {@code Authorization}, and
 * all fields are optional.
 *
 * <pre>
 *   /balsa/about     {}
 *     {"member_id":"..","cluster_id":"..","version":"..","read_only":false,"auth_enabled":false,
 *     "caller":{"user":"ann","root":false,"permissions":[{"permType":"READ","key":"..","range_end":".."}]},
 *     "shared_flags":{"balsa-join":".."}}     for root: the flags that a new member needs
 *   /balsa/logout    {}
 *     {"ended":true} if this member refuses the token from now on; see TokenProvider.endHere
 *   /balsa/tree      {"prefix":"L2Ev","separator":"Lw==","from":"","limit":200,"revision":"0"}
 *     one level below a prefix: {"revision":"9","compact_revision":"-1","keys":"12",
 *     "entries":[{"prefix":"L2EvYi8=","keys":"11"},{"key":"L2EvYw==","mod_revision":"7",..}],
 *     "next":".."}         the rest of the level: call again with it as "from"
 *     with "contains":"c2hvcA==" the branches and keys whose names contain that text;
 *     "key" and "range_end" then select the keys instead of "prefix"
 *   /balsa/changes   {"key":"L2Ev","range_end":"L2Ew","before":"0","limit":50,"preview":256}
 *     changes of a key or a range, newest first: {.., "changes":[{"type":"PUT","kv":{..},
 *     "size":"3","preview":"YmFy","lease":"0","time_ms":".."}],
 *     "next":"5"}          older ones: call again with it as "before"
 *     "incomplete_revision":"5" if that one has more changes than fit; ask for a smaller range
 *   /balsa/moment    {"at":"10m","zone":"Europe/Berlin"}, {"time_ms":"1798760415000"} or {"revision":"57"}
 *     the current revision at that moment, and when it was written: {.., "at_revision":"57",
 *     "moment":"2026-12-31T23:40:15Z","time_ms":".."}
 *   /balsa/member    {"id":"1234"}
 *     the status of a member, asked through this one: {"version":"3.7.0","db_size":"..","leader":"..",
 *     "raft_index":"..","raft_applied_index":"..",..}; without an id of this one
 *   /balsa/top       {"sort":"requests","limit":10}
 *     what the requests of the last seconds cost: {"seconds":8.2,"requests_per_second":1204.0,
 *     "bytes_per_second":..,"cpu_percent":..,"keys":[{"key":"..","requests_per_second":..,..}],
 *     "prefixes":..,"users":..,"clients":..,"methods":..,"watchers":3,"watched_prefixes":[..],
 *     "watch_streams":[{"client":"..","watchers":1,"revisions_behind":0}],
 *     "expiring_leases":[{"in_seconds":9,"leases":120}]}     null if another member leads
 *     with "client":"10.0.0.7", or "key" and "range_end", only those requests and watchers
 *   /balsa/figures   {}
 *     {"interval_ms":5000,"series":{"time_ms":[..],"writes_per_second":[..],..}}
 * </pre>
 *
 * <p>Every member also serves these calls over gRPC, as {@code balsa.Console}, with the same
 * permissions. balsactl uses that: for its commands, and to serve the pages itself.
 *
 * <p>{@code time_ms} is there if the member knows the time, to the second.
 *
 * <p>The transport's {@code HttpPolicy} refuses pages of other sites; the content security policy
 * in {@code StaticFiles} blocks foreign scripts and markup in keys and values. A token is in no
 * address and no cookie, so that a browser never sends it for another site.
 *
 * <h2>Import, copy and restore</h2>
 *
 * <p>The console first reads all keys into the browser, and then writes them in several
 * transactions, so other clients can see a part of them. If it cannot write all of them, it says
 * what became of each key, and offers to continue after an interruption.
 *
 * <table>
 *   <caption>Leases of imported keys</caption>
 *   <tr><th>a key that <th>is written
 *   <tr><td>had a lease that still exists <td>with that lease
 *   <tr><td>had a lease that is gone <td>only if you confirm that it loses its lease
 *   <tr><td>had no lease, and replaces a key that has one <td>with the lease of the key that it
 *       replaces
 * </table>
 *
 * <p>An export is a UTF-8 file with a line for each key, such as {@code
 * {"key":"/a","value":"b","lease":"694d7e3a1c02"}}. Bytes that are not UTF-8 are in {@code
 * key_base64} and {@code value_base64}. An import refuses other fields. If a key is on several
 * lines, the last one counts.
 *
 * <p>Other programs need no {@code --cors}, unless they send a browser's headers: {@code Origin},
 * as some WebSocket libraries do, or {@code Accept-Language} with a GET, as Deno does. Other sites
 * may link to the console, but cannot frame it or read its calls under {@code /balsa/}, even with
 * {@code --cors}.
 *
 * <h2>Access</h2>
 *
 * <p>The console at a client URL needs the gateway, so {@code --enable-grpc-gateway=false} removes
 * it. The token of a log-in stays in its browser tab. With authentication on, a member refuses a
 * browser whose client certificate has a common name, as etcd's gateway does.
 *
 * <p>Other sites and host names are refused on all HTTP paths, and for WebSocket. A proxy that
 * passes the {@code Host} header on with its port, as nginx does with {@code $http_host}, needs
 * only its name in {@code --host-whitelist}; any other needs {@code --cors}.
 */
package dev.balsa.server.api.console;
