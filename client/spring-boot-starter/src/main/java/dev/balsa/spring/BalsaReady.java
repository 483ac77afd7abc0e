package dev.balsa.spring;

/**
 * Published once, when the application has started and its member of {@code balsa.embedded}, if it
 * has one, serves requests and its optional imports have been read. With {@code
 * balsa.embedded.async}, send your first requests from a listener of this event, because the member
 * may still wait for others while beans are created.
 *
 * <p>If the member cannot start or a listener throws, the application's start fails. If that is
 * over by then, its liveness state becomes {@code BROKEN} instead.
 */
public record BalsaReady() {}
