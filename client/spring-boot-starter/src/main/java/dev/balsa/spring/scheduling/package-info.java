/** {@link dev.balsa.spring.scheduling.BalsaScheduled Scheduled methods} that miss no run. */
package dev.balsa.spring.scheduling;
