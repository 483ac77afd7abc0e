package dev.balsa.spring;

/**
 * Published once, when the application has started and its member of {@code balsa.embedded}, if it
 * has one, serves requests. With {@code balsa.embedded.async}, send your first requests from a
 * listener of this event, because the member may still wait for others while beans are created.
 *
 * <p>If a listener throws, the start fails. If the start is over by then, the application's
 * liveness state becomes {@code BROKEN} instead.
 */
public record BalsaReady() {}
