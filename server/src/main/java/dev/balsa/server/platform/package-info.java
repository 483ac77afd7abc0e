/**
 * What all other groups build on: time, randomness and threads ({@code env}), {@code memory},
 * {@code logging}, {@code metrics}, {@code tracing}, {@code dns}, {@code tls}, {@code http}, and
 * etcd's {@code errors}.
 */
package dev.balsa.server.platform;
