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
 *
 * <p>{@code requests} fills three members of {@code -Xmx96m} with values of ten times that size in
 * total. It then sends seeded requests over gRPC, the gateway and the console, runs the tools,
 * restores backups and kills members. No member may exit or fail to start, and the answers must
 * equal a model's. {@code RequestCoverageTest} fails if a method, field or command is neither used
 * nor excluded with a reason.
 *
 * <p><b>To replay a failure,</b> pass its {@code --seed} with the same options. The run repeats the
 * same steps until a kill or a timeout ends differently. A round needs about 15 GB in {@code
 * java.io.tmpdir}, and keeps its data and logs after a violation.
 */
package dev.balsa.jepsen.requests;
