/**
 * Encryption at rest: keys, and what they encrypt.
 *
 * <pre>
 *   operator's key       a file or a command; wraps data keys, encrypts nothing else
 *    └─ data key         random, made when encryption is enabled or the operator's key is replaced
 *        ├─ file keys    derived from the data key and a random salt: one for each file
 *        └─ record keys  derived likewise: one for each thread that writes to the store, and start
 * </pre>
 *
 * <p>No salt repeats, so no nonce does, even if the process is killed or a copy of the directory is
 * started; only a clone of a running process repeats them. {@link
 * dev.balsa.server.storage.encryption.KeyRing} describes the file with the wrapped data keys,
 * {@link dev.balsa.server.storage.encryption.DataEncryption} when they are made and forgotten.
 *
 * <p>Sizes of records, names of metadata records and the ID of the key stay readable. The temporary
 * file of cached values is encrypted with a key in memory, but not authenticated. A takeover from
 * etcd with a key writes nothing in plain text.
 *
 * <p>These changes to the files are not detected:
 *
 * <ul>
 *   <li>On Windows, a last log file that was cut short looks like a crash.
 *   <li>If the log's last records are overwritten with zeros, that looks like a crash. It is
 *       detected only if the store has already applied those records, or the leader knows that the
 *       member had them.
 *   <li>An older copy of the whole store is accepted.
 *   <li>While encryption is being enabled or disabled, changes to the store go unnoticed, because
 *       it accepts plain text.
 * </ul>
 */
package dev.balsa.server.storage.encryption;
