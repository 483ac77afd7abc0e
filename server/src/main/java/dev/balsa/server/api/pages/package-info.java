/**
 * HTTP endpoints for health, metrics and debugging, one class for each page, independent of the
 * kind of connection.
 *
 * <pre>
 *   /version                    {"etcdserver":"3.7.0","etcdcluster":"3.7.0","storage":"3.7.0"}
 *   /health                     {"health":"true","reason":""}; ?exclude=NOSPACE&amp;serializable=true
 *   /livez /livez/CHECK         ok; ?verbose&amp;exclude=CHECK
 *   /readyz /readyz/CHECK       the same with more checks
 *   /metrics                    Prometheus' text format
 *   /debug/vars                 memory, descriptors and raft as JSON
 *   /config/local/log           the log level; for root, like the next one
 *   /debug/pprof/...            threads, heap and profiles of the JVM, with --enable-pprof
 * </pre>
 *
 * <p>{@link dev.balsa.server.api.pages.HttpPages} routes each path to its page or to the console.
 * Pages never block: slow responses are created in the background, or when the replica replies.
 */
package dev.balsa.server.api.pages;
