/**
 * {@link dev.balsa.server.member.maintenance.MemberTasks}, the list of a member's periodic tasks,
 * and the tasks that belong to no larger group.
 */
package dev.balsa.server.member.maintenance;
