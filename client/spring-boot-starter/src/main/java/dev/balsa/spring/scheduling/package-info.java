/**
 * {@link dev.balsa.spring.scheduling.BalsaScheduled Scheduled methods} that miss no run, {@link
 * dev.balsa.spring.scheduling.BalsaPartitioned partitioned ones} that all instances share, {@link
 * dev.balsa.spring.scheduling.BalsaWorker workers} of queues, and their metrics.
 */
package dev.balsa.spring.scheduling;
