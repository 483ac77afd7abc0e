/**
 * A seeded generator of requests, for the promise that no request stops a member: real members with
 * small heaps and a much larger store must keep running, start again after {@code kill -9}, and
 * answer as a model does.
 *
 * <p>A {@code Round} runs one {@code Step} at a time, so the {@code StoreModel} always knows the
 * exact answer. Values appear in the model, and in the responses that it is compared with, only as
 * their digests ({@code Values}). The classes named {@code …Steps} draw steps from the seed and the
 * model alone, without a server. That lets a test check that they use every method and field of the
 * API, every call of the console and every command; {@code Steps} lists them.
 */
package dev.balsa.jepsen.requests;
