/**
 * Automatic maintenance: periodic tasks of a member for its cluster.
 *
 * <pre>
 *   AutoCompactor      compacts old revisions, by age or by number     --auto-compaction-mode
 *   EarlyCompactor     compacts when the store nears its quota         --balsa-early-compaction
 *   CorruptionGuard    compares data at the current revision           --corrupt-check-time
 *   CompactHashCheck   compares data at the compacted revision         --compact-hash-check-time
 *   NoSpaceAlarmReset  disarms NOSPACE when there is free space again  --balsa-auto-disarm
 *   VersionMonitor     updates the cluster version                     --downgrade-check-time
 * </pre>
 *
 * <p>Each is a {@link dev.balsa.server.member.PeriodicTask}: called at every tick, it proposes due
 * changes through the log, as a client would. {@link
 * dev.balsa.server.member.maintenance.MaintenanceTasks} creates them; a new task needs a class here
 * and a line there.
 */
package dev.balsa.server.member.maintenance;
