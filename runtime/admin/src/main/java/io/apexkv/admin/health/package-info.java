/**
 * A node's states, for all probes and entry points.
 *
 * <ul>
 *   <li><b>live</b>: its event loop runs ({@link io.apexkv.server.meter.NodeMeters#isLive}).
 *   <li><b>serving</b>: it knows a leader and the users, so it answers requests.
 *   <li><b>ready</b>: it serves, has caught up, and has the votes that its groups need from it
 *       ({@link io.apexkv.admin.health.NodeReadiness}). A rollout may stop the next node.
 * </ul>
 */
package io.apexkv.admin.health;
