/**
 * A gRPC client for a single call, for commands that end with the answer.
 *
 * <p>grpc-java first creates event loops, resolvers and load balancers, which takes a new JVM
 * longer than everything else that a command does. This client writes to a socket once and reads
 * until the answer is complete:
 *
 * <pre>
 * sent      | preface | SETTINGS | WINDOW_UPDATE | HEADERS | DATA: 0, length, message |
 * received  | SETTINGS | HEADERS, ignored | DATA: 0, length, message | HEADERS: status 0 |
 * </pre>
 *
 * <p>Only this sequence counts as an answer. After an error or a lost connection the caller repeats
 * the request with the regular client, which handles and reports errors. A complete answer that
 * cannot be decoded fails the command.
 */
package dev.balsa.tools.onecall;
