/**
 * A node's TLS and connection admission ({@code SECURITY.md}), built on the JDK's TLS 1.3.
 *
 * <ul>
 *   <li>{@link io.apexkv.server.tls.ServerTls}: the policy, for the node's port and for HTTP.
 *   <li>{@link io.apexkv.server.tls.PeerTlsIdentity}: the certificates between servers, derived
 *       from the cluster key.
 *   <li>{@link io.apexkv.server.tls.NodeCertificate}: the certificate that a node presents to
 *       clients, and the client CAs that it trusts.
 *   <li>{@link io.apexkv.server.tls.CertificatePolicy} and {@link io.apexkv.server.tls.PeerPolicy}:
 *       which certificates a member of {@code as-etcd} accepts.
 * </ul>
 *
 * <p>This package reads no files and issues no certificates; the command line does both.
 */
package io.apexkv.server.tls;
