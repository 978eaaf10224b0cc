/**
 * Authentication, quotas and auditing, for the node's port and for HTTP ({@code SECURITY.md}).
 *
 * <ul>
 *   <li>{@link io.apexkv.server.access.RemoteCaller}: an address and an authenticated name.
 *   <li>{@link io.apexkv.server.access.FairShareTracker}: whom to evict when a resource runs out.
 *   <li>{@link io.apexkv.server.access.Audit}: the events of the audit log. The command line writes
 *       the file.
 * </ul>
 */
package io.apexkv.server.access;
