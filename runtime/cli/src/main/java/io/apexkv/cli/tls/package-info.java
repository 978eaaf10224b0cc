/**
 * Keys and certificates as users have them: files and options ({@code docs/guides/tls.md}).
 *
 * <pre>
 *   ClusterKeyFile             reads the cluster key
 *   Certificates               makes certificates, with Bouncy Castle
 *   CertsCommand, CertFolder   apex certs
 *   NodeTlsOptions             a node's options
 *   ClientTlsOptions           how a command connects to nodes
 * </pre>
 */
package io.apexkv.cli.tls;
