/**
 * Who calls a node, for its own port and for HTTP ({@code SECURITY.md}).
 *
 * <ul>
 *   <li>{@link io.apexkv.server.access.RemoteCaller}: an address, and the name that was proved.
 *   <li>{@link io.apexkv.server.access.CallerShares}: who gives way when something limited runs
 *       out.
 *   <li>{@link io.apexkv.server.access.Audit}: what goes into the audit log. The command line
 *       writes the file.
 * </ul>
 */
package io.apexkv.server.access;
