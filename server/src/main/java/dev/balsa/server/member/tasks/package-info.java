/**
 * Runs a member's periodic tasks. {@code MemberTasks} in {@code member.maintenance} is their list.
 */
package dev.balsa.server.member.tasks;
