package dev.balsa.client.recipes;

/**
 * A job as the application has started it on this instance.
 *
 * @param task null if the job is disabled here
 * @param switchedOff whether it was disabled while this client still ran it
 * @param loader the context class loader of its runs
 */
record JobSettings(
    JobKeys keys,
    JobTimes times,
    MissedRuns missed,
    String instance,
    ScheduledJob.Task task,
    boolean switchedOff,
    ClassLoader loader) {}
