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
 *
 * <ul>
 *   <li>Credentials, profiles, {@code AWS_CA_BUNDLE}, {@code AWS_MAX_ATTEMPTS} and the proxy
 *       variables work as for the AWS command line. The URL can override settings: {@code
 *       ?endpoint=URL&region=NAME&path-style=false}.
 *   <li>Balsa has no SSO client. Use a second profile with {@code credential_process = aws
 *       configure export-credentials --profile SSO_PROFILE}.
 *   <li>A file can have up to 156 GiB, and reading one needs room for a temporary copy.
 *   <li>A file in Glacier stops only a restore that needs it. The error names the file to retrieve.
 * </ul>
 *
 * <p>The bucket needs a lifecycle rule for incomplete multipart uploads because a member that never
 * returns cannot abort its own; MinIO needs no such rule. The service of the Debian package does
 * not see the operator's {@code ~/.aws}.
 */
package dev.balsa.server.storage.s3;
