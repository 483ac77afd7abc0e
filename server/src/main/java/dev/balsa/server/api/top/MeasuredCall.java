package dev.balsa.server.api.top;

/**
 * A sampled call that has ended.
 *
 * @param user empty if there is none
 * @param client the address without the port, or a text for a client that has none
 * @param weight the number of calls that it stands for
 * @param bytes the size of its request and response
 * @param nanos the time that threads spent on it
 */
record MeasuredCall(
    String method,
    String user,
    Object client,
    KeyNames names,
    int weight,
    long bytes,
    long nanos,
    long endedNanos) {}
