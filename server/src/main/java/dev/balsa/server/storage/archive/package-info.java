/**
 * The archived log next to the backups, for point-in-time recovery: every moment after a backup can
 * be restored.
 *
 * <pre>
 *   backup      balsa-8e9e05c52164694d-20300102T030405Z-r42.db         contains the log up to entry 51
 *   its claim   balsa-8e9e05c52164694d-20300102T030405Z-r42.db.founding-8f0c3a5e9b7d24
 *   lineage     balsa-log-1f0c3a5e9b7d2468-20300102T030405Z-1-51.seg
 *               balsa-log-1f0c3a5e9b7d2468-20300102T030410Z-52-7012.seg       notes that the backup ends at 51
 *               balsa-log-1f0c3a5e9b7d2468-20300102T030415Z-7013-13998.seg
 * </pre>
 *
 * <p>A lineage is one continuous log, stored as segment files that all members of a cluster may
 * write. A restore loads a backup and applies the entries that follow it, as a member does.
 * Segments may overlap: entries written by two members are applied once.
 *
 * <p>Files get their names when they are complete and synced, and other files are never touched. A
 * segment is deleted with the oldest backup that needs it, and the backups of a removed member once
 * there is a full set of newer ones. Those of short-lived members count together, and are kept for
 * at least the retention times the interval.
 *
 * <p>{@link dev.balsa.server.storage.archive.ArchiveAgent} writes the log, {@link
 * dev.balsa.server.storage.archive.ArchiveHousekeeper} merges and deletes segments, {@link
 * dev.balsa.server.storage.archive.ArchiveDirectory} manages the files, and {@link
 * dev.balsa.server.storage.archive.Chunk} describes their format.
 *
 * <p>While the backup directory is unavailable, the member keeps the log that it could not archive
 * yet, up to {@code --max-wals} times 64 MB. If more piles up, it leaves a gap in the archive and
 * takes a new backup. If old files cannot be deleted or merged, the member logs why, sets {@code
 * balsa_backup_failing} and retries within ten minutes; new backups and the archive go on.
 *
 * <p>An idle cluster archives nothing. With leases, log-ins or health checks, it may archive one
 * file every ten minutes.
 *
 * <p>In {@code balsautl snapshot list}, the column {@code MORE} says if a missing or unreadable log
 * file cuts a period short. Without the private key, {@code verify} checks only that encrypted
 * files are unchanged.
 */
package dev.balsa.server.storage.archive;
