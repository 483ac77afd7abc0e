/**
 * A minimal HTTP/2 and gRPC client for the load generator: a request costs one small copy, a reply
 * one comparison of bytes.
 *
 * <p>grpc-java spends ten microseconds or more on a call, as much as the measured server. Here a
 * {@link dev.balsa.tools.bench.wire.Connection} writes frames into one buffer, which is sent with
 * the next flush, and passes the bytes of a reply to a {@link dev.balsa.tools.bench.wire.Stream}
 * without copying:
 *
 * <pre>
 * request   | HEADERS: 6 bytes of indexes into HPACK's table | DATA: 0, length, message |
 * reply     | HEADERS, ignored | DATA: 0, length, message | HEADERS: the trailers |
 * </pre>
 *
 * <p>The client announces an empty HPACK table, so equal trailers are equal bytes and a known block
 * needs no decoding. Flow control, several frames per message, resets, GOAWAY and errors are fully
 * supported; a trailer in CONTINUATION frames is treated as an error. A connection belongs to one
 * event loop; nothing here is thread-safe.
 */
package dev.balsa.tools.bench.wire;
