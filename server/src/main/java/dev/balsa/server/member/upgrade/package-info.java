/** The periodic tasks that follow and finish an upgrade: the cluster's format and version. */
package dev.balsa.server.member.upgrade;
