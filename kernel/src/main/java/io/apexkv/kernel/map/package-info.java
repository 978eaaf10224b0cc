/**
 * The cluster's map: which servers belong, and which of them shall hold what.
 *
 * <p>The map is an intent. Only a group's own log decides who votes in it. Nobody sends orders: the
 * leader of each group compares its configuration with the map, does the next step, and reports
 * until the map shows it. So no order can be lost or given twice.
 *
 * <p>The map is one value in group 0, of which every server has a replica. The leader of group 0
 * computes each new map from the last one. Group 0 begins when somebody first changes the cluster.
 * Until then the map is {@link io.apexkv.kernel.map.ClusterMap#ofFounders implied}.
 *
 * <ul>
 *   <li>{@link io.apexkv.kernel.map.ClusterMap}, with a {@link io.apexkv.kernel.map.ServerRow} for
 *       each server and an {@link io.apexkv.kernel.map.Assignment} for each group. {@link
 *       io.apexkv.kernel.map.MapCodec} has its bytes.
 *   <li>{@link io.apexkv.kernel.map.MapChange}: what people ask for. {@link
 *       io.apexkv.kernel.map.MapRules} grants or refuses it.
 *   <li>{@link io.apexkv.kernel.map.LostMajority}: the map after a disaster.
 *   <li>{@link io.apexkv.kernel.map.MapInvariants}: what holds for each map, and for each step.
 *   <li>{@link io.apexkv.kernel.map.MapReport}: what a node tells a client about the map.
 * </ul>
 */
package io.apexkv.kernel.map;
