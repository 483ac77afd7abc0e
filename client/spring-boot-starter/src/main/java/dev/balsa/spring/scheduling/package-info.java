/**
 * {@link dev.balsa.spring.scheduling.BalsaScheduled Scheduled methods} that miss no run, {@link
 * dev.balsa.spring.scheduling.BalsaPartitioned partitioned ones} that all instances share, and
 * their metrics.
 */
package dev.balsa.spring.scheduling;
