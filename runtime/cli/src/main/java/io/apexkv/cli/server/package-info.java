/**
 * {@code apex server}, {@code apex ring} and {@code apex keyspace}: show and change the servers and
 * keyspaces of a cluster. See {@code docs/guides/membership.md} and {@code
 * docs/guides/keyspaces.md}.
 *
 * <p>A command only changes the cluster's map. The cluster moves the replicas by itself, so a
 * command that waits for that can be interrupted without harm.
 *
 * <ul>
 *   <li>{@code Census}: the newest map, and what each server says. All output comes from one.
 *   <li>{@code Outlook}: in sentences, what moves and what the cluster waits for.
 *   <li>{@code ServerTable}, {@code RingTable}, {@code PartitionStory}, {@code KeyspaceList} and
 *       {@code KeyspaceVerdict}: the output.
 * </ul>
 */
package io.apexkv.cli.server;
