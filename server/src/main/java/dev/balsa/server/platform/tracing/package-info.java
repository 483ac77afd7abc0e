/**
 * Distributed tracing: spans that show which stage of a call took how long, across processes.
 *
 * <pre>
 *   api  --begin--&gt;  Tracing  --&gt;  CallTrace        the two interfaces that calls use
 *                       ^
 *              SpanTracing  --&gt;  OpenTelemetry's API  (io.opentelemetry.api, nothing else)
 *                                        ^
 *              OtlpSpans   --&gt;  OpenTelemetry's SDK and its exporter, found at run time
 *                  ^
 *              TracingSdk       reports an error if they are missing
 * </pre>
 *
 * <p>If tracing is off there is no {@link dev.balsa.server.platform.tracing.Tracing} object: each
 * call only checks for null, and no class of OpenTelemetry is loaded. If it is on, a call is a span
 * of kind {@code server} with the method's name, such as {@code etcdserverpb.KV/Put}. Its parent is
 * the span in the client's {@code traceparent} header (W3C Trace Context), and its events mark the
 * stages:
 *
 * <pre>
 *   etcdserverpb.KV/Put   |----------------------------------------|
 *                               ^ proposed       ^ committed   ^ applied
 *   etcdserverpb.KV/Range |--------------------|
 *                               ^ confirmed
 * </pre>
 *
 * <p>{@code proposed}: the command has left the queue and was proposed to Raft. {@code committed}:
 * a majority has it on disk. {@code applied}: the state has changed, and the response is ready.
 * {@code confirmed}: the leader has confirmed the index for a linearizable read, and this member
 * has applied it.
 *
 * <p>The parent span decides whether a call is recorded; for a call without one the sampling rate
 * does ({@code --distributed-tracing-sampling-rate}, a number out of a million). A thread of the
 * exporter sends recorded spans in batches. Spans that do not fit into its queue are dropped, so
 * that no call has to wait.
 */
package dev.balsa.server.platform.tracing;
