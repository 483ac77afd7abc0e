/**
 * The errors of the API, as values.
 *
 * <p>An error inside a member is an {@link dev.balsa.server.platform.errors.EtcdError}. It is
 * passed through log and reply as this value, and converted to a gRPC status only in the API layer:
 *
 * <pre>{@code
 * reply.failed(EtcdError.COMPACTED);                       // inside
 * call.onError(EtcdError.COMPACTED.asException());         // in the API: OUT_OF_RANGE,
 *                                                          // "etcdserver: mvcc: required revision has been compacted"
 * }</pre>
 *
 * <p>This package depends on gRPC's status codes and on the exceptions of log and store.
 */
package dev.balsa.server.platform.errors;
