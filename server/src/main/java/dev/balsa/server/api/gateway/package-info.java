/**
 * The gateway: the gRPC services as JSON over HTTP, compatible with etcd's gateway.
 *
 * <pre>
 *   POST /v3/kv/put    {"key":"Zm9v","value":"YmFy"}
 *   200                {"header":{"cluster_id":"1484...","member_id":"1027...","revision":"2","raft_term":"2"}}
 *
 *   POST /v3/watch     {"create_request":{"key":"Zm9v"}}
 *   200                {"result":{"header":{...},"created":true}}
 *                      {"result":{"header":{...},"events":[{"kv":{...}}]}}          one line each
 *
 *   POST /v3/kv/range  {"key":""}
 *   400                {"code":3,"message":"etcdserver: key is not provided"}
 * </pre>
 *
 * <p>Field names are those of the protobuf messages, bytes are base64, 64-bit numbers are strings,
 * zero values are omitted, unknown fields are ignored. For methods that take a stream, the request
 * body may contain several messages. {@code /v3beta/} is an alias of {@code /v3/}.
 *
 * <p>{@link dev.balsa.server.api.gateway.Gateway} finds the method of a path and calls its handler
 * directly: without a second connection, and with the same checks, counters and limits as over
 * gRPC. The response goes to the caller's {@link dev.balsa.server.api.gateway.GatewayReply}.
 *
 * <p>WebSocket carries one message in each frame. A {@code Grpc-Timeout} header, such as {@code
 * 5S}, limits a call.
 */
package dev.balsa.server.api.gateway;
