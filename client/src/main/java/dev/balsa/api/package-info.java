/**
 * The wire contract: etcd's messages and services, generated from their {@code .proto} files, and
 * services such as {@link dev.balsa.api.HistoryMethods}, which Balsa servers offer in addition.
 */
package dev.balsa.api;
