/**
 * etcd's gRPC services on top of a {@link dev.balsa.server.member.MemberApi}, one class per
 * service.
 *
 * <p>Handlers run on the transport's event loop and never block. Messages are not parsed into
 * objects and back; they stay bytes:
 *
 * <pre>
 *            request bytes                                          response
 *   transport ----------&gt; UnaryHandler --&gt; KvService.put      WireMessage --&gt; transport
 *                         size, policy     OpDecoder.put          ^   writes itself: header by hand,
 *                                          RequestChecks          |   stored key-values spliced in
 *                                          WriteCall.propose --&gt; WriteApi
 *                                          (the same bytes)
 * </pre>
 *
 * <p>Every call passes these checks, in this order: {@link dev.balsa.server.api.calls.UnaryHandler}
 * or {@link dev.balsa.server.api.calls.StreamHandler} (message size, counters), {@link
 * dev.balsa.server.api.calls.CallPolicy} (cluster formed, learner, metadata), then its method: the
 * quota, {@link dev.balsa.server.api.services.RequestChecks}, and either {@link
 * dev.balsa.server.api.calls.WriteCall} or {@link dev.balsa.server.api.calls.ReadPath}. The order
 * is etcd's; it decides which error the client gets for a request with several faults.
 *
 * <p>Worked example, {@code put foo=bar} with {@code prev_kv}: the transport hands over the bytes
 * {@code 0a 03 foo 12 03 bar 20 01}. {@code OpDecoder} finds a key of 3 and a value of 3 bytes; the
 * checks find no fault; the bytes go into the log as they are. When the entry is applied, {@code
 * PutResult(prev, 42)} comes back on the apply thread, which passes it to the thread of the
 * connection ({@link dev.balsa.server.api.calls.ReplyLoop}), and the response is {@code 0a LEN
 * header 12 LEN prev.wire()}, where the last part is the bytes as stored.
 *
 * <p>Use:
 *
 * <pre>{@code
 * ApiServices api = new ApiServices(memberApi, ApiSettings.DEFAULT, metrics, clock, observers);
 * serverBuilder.directExecutor().addServices(api.services())
 *     .fallbackHandlerRegistry(api.unknownMethods());
 * }</pre>
 *
 * <p>Permissions are checked last: a method validates its request, then asks the {@link
 * dev.balsa.server.api.calls.CallAuthorizer}. A read is authorized once its view is available; a
 * write is authorized before it is proposed and again when it is applied.
 *
 * <p>{@link dev.balsa.server.api.calls.CallStages} reports when a unary call reached each stage,
 * for traces ({@link dev.balsa.server.platform.tracing.Tracing}) and for the log line about a slow
 * call.
 */
package dev.balsa.server.api.services;
