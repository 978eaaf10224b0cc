/**
 * Who may connect to a node, and how ({@code SECURITY.md}). All of it is the platform's TLS 1.3.
 *
 * <ul>
 *   <li>{@link io.apexkv.server.tls.ServerTls}: the rules, for the node's port and for HTTP.
 *   <li>{@link io.apexkv.server.tls.ClusterIdentity}: what servers show each other. It follows from
 *       the cluster key.
 *   <li>{@link io.apexkv.server.tls.NodeCertificate}: what a node shows its clients, and whose
 *       certificates it accepts from them.
 * </ul>
 *
 * <p>This package reads no file and makes no certificate; the command line does both.
 */
package io.apexkv.server.tls;
