package dev.balsa.server.member;

import dev.balsa.server.member.leases.LeaseApi;
import dev.balsa.server.platform.env.BackgroundExecutor;
import dev.balsa.server.state.auth.Authority;

/**
 * The interfaces of a running member, one for each kind of caller. A class that needs only a few of
 * them takes those instead of this record.
 *
 * <p>Every method of these interfaces may be called from any thread, and none blocks. Calls that
 * take time respond through a callback, which is called exactly once, on one of the member's
 * threads, and must not block either. If the member is overloaded or stopped, the callback is
 * called at once, on the caller's thread.
 *
 * @param authority authentication and permissions
 * @param background the environment's threads for work that would hold up an event loop
 */
public record MemberApi(
    ClusterView cluster,
    WriteApi writes,
    ReadApi reads,
    WatchApi watches,
    LeaseApi leases,
    MembershipApi membership,
    MaintenanceApi maintenance,
    Authority authority,
    BackgroundExecutor background) {}
