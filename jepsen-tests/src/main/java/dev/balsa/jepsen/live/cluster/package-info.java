/** Faults of the disks under a cluster of real server processes. */
package dev.balsa.jepsen.live.cluster;
