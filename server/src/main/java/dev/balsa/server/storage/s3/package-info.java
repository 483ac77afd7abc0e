/**
 * Backups in an S3-compatible object store. The AWS SDK is optional for applications that embed the
 * server, so only this package uses it, and {@link dev.balsa.server.storage.s3.S3Location} does
 * not.
 *
 * <p>The first configured source of credentials counts. A profile can set {@code region}, {@code
 * endpoint_url}, {@code services}, {@code ca_bundle}, {@code max_attempts} and {@code
 * addressing_style}; with an endpoint, path style is the default. Without a CA bundle, {@code
 * javax.net.ssl.trustStore} counts, then {@code REQUESTS_CA_BUNDLE}, then the JVM's store. Proxies
 * must be {@code http://}. All this applies to STS, too, except with {@code credential_source}. A
 * request that fails or stalls for 30 s is tried five times, and delays a shutdown by 5 s at most.
 */
package dev.balsa.server.storage.s3;
