/**
 * Runs etcd and Balsa as separate processes, for the tests of every module and for the live runs.
 *
 * <pre>{@code
 * try (ServerProcess etcd = ServerProcess.etcd(directory)) {
 *   Etcdctl.output(etcd.clientPort(), "put", "name", "value");
 *   etcd.kill();
 * }
 * }</pre>
 */
package dev.balsa.programs;
