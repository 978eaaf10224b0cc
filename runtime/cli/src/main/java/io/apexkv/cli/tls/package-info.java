/**
 * Keys and certificates as users have them: files and options ({@code docs/guides/tls.md}).
 *
 * <pre>
 *   PemFiles, ClusterKeyFile   read them
 *   Certificates               makes certificates, with Bouncy Castle
 *   CertsCommand, CertFolder   apex certs
 *   NodeTlsOptions             a node's options; CertificateWatch reads its files again
 *   AccessOptions, NodeAccess  how a command connects to nodes
 * </pre>
 */
package io.apexkv.cli.tls;
