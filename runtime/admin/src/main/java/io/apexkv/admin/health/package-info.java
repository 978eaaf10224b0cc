/**
 * The health of a cluster and of a node, for commands, probes and the dashboard.
 *
 * <pre>
 *   ClusterView    one sample of all nodes and of the cluster map; Health judges it
 *   ReplicaLag     defines "caught up"; ClusterLag applies it to samples, GroupReadiness to one node
 *   StatusReport   adds keyspaces, repairs and certificates to a sample, and gives the verdict
 * </pre>
 *
 * <p>A probe judges only its own node, so that a problem elsewhere takes no node out of service:
 *
 * <ul>
 *   <li><b>live</b>: its event loop runs ({@link io.apexkv.server.meter.NodeMeters#isLive}).
 *   <li><b>serving</b>: it knows a leader and the users, so it answers requests.
 *   <li><b>ready</b>: it serves, has caught up, and has the votes that its groups need from it
 *       ({@link io.apexkv.admin.health.NodeReadiness}). A rollout may stop the next node.
 * </ul>
 */
package io.apexkv.admin.health;
