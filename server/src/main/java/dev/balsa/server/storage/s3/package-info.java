/**
 * Backups in an S3-compatible object store. The AWS SDK is optional for applications that embed the
 * server, so only this package uses it, and {@link dev.balsa.server.storage.s3.S3Location} does
 * not.
 */
package dev.balsa.server.storage.s3;
