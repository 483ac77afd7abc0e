package dev.balsa.server.api.audit;

import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A method that can be logged. {@link RequestDescriber} has the fields of its requests.
 *
 * @param name without the service
 * @param writes whether it is logged by default: it changes something, logs a user in, or copies
 *     all data
 */
record AuditedMethod(String name, boolean writes) {

  private static final String WRITES =
      """
      Put DeleteRange Txn Compact LeaseGrant LeaseRevoke
      MemberAdd MemberRemove MemberUpdate MemberPromote SetVoters PauseAutopilot ResumeAutopilot
      Authenticate AuthEnable AuthDisable UserAdd UserDelete UserChangePassword UserGrantRole
      UserRevokeRole RoleAdd RoleDelete RoleGrantPermission RoleRevokePermission
      Alarm Defragment MoveLeader ShrinkTo Downgrade FinishMove FinishUpgrade Snapshot
      Lock Unlock Campaign Proclaim Resign""";

  private static final String READS =
      """
      Range RangeStream Watch ConsoleTree ConsoleChanges ConsoleTop
      LeaseKeepAlive LeaseTimeToLive LeaseLeases MemberList ClusterStatus
      AuthStatus UserGet UserList RoleGet RoleList
      Status HealthCheck HealthWatch Hash HashKV Verify RevisionAt TimeOf CheckMove Ticket
      Leader Observe""";

  /** All methods, by name. */
  static SortedMap<String, AuditedMethod> all() {
    SortedMap<String, AuditedMethod> all = new TreeMap<>();
    for (String name : WRITES.split("\\s", -1)) {
      all.put(name, new AuditedMethod(name, true));
    }
    for (String name : READS.split("\\s", -1)) {
      all.put(name, new AuditedMethod(name, false));
    }
    return all;
  }
}
