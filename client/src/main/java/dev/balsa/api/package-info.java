/**
 * The wire contract: etcd's messages and services, generated from their {@code .proto} files, and
 * services such as {@link dev.balsa.api.HistoryMethods}, which Balsa servers offer in addition.
 * {@link dev.balsa.api.WireExtension} lists all additions.
 */
package dev.balsa.api;
