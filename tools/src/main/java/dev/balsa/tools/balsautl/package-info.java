/**
 * The command {@code balsautl}: offline work on data. It inspects and restores backups, migrates
 * the data of an etcd, and checks data directories. New data directories are written by {@link
 * dev.balsa.server.storage.restore}.
 */
package dev.balsa.tools.balsautl;
