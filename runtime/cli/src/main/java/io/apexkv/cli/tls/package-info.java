/**
 * Keys and certificates as users have them: files and options ({@code docs/guides/tls.md}).
 *
 * <pre>
 *   CertsCommand, CertFolder   apex certs
 *   NodeTlsOptions             a node's options
 *   ClientTlsOptions           how a command connects to nodes
 * </pre>
 */
package io.apexkv.cli.tls;
