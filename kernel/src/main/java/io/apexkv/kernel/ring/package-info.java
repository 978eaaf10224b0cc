/**
 * Decides where the replicas of each group shall be. All of it is pure, and uses only integers.
 *
 * <p>{@link io.apexkv.kernel.ring.Rebalancer} computes the next map from the last one. It names the
 * goals and the rules. The others are its parts:
 *
 * <ul>
 *   <li>{@link io.apexkv.kernel.ring.Shares}: how many replicas each server should have.
 *   <li>{@link io.apexkv.kernel.ring.Ring}: which partitions a server gets first.
 *   <li>{@code Survey}: what each server has, and how it seems. A server's <em>place</em> is its
 *       index in the map's list, and a set of servers is a {@code long} with a bit for each place.
 *   <li>{@code Moves} changes the replicas of a partition, {@code Votes} says which of them vote,
 *       and {@code Leads} which one shall lead. {@code MapGroup} does all that for group 0.
 *   <li>{@code Balance}: from which server to which the next replica or leadership goes.
 * </ul>
 */
package io.apexkv.kernel.ring;
