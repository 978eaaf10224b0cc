/**
 * What the clients of all features, of scripts and of JUnit tests share.
 *
 * <ul>
 *   <li>A {@link io.apexkv.sim.client.SimClient} is a client that a run starts and stops. Most ask
 *       through a {@link io.apexkv.sim.client.CoreDriver}: the core of the real Java client.
 *   <li>A <em>request</em> ({@link io.apexkv.sim.client.SimRequest}) is one operation on one key.
 *       Every written value is unique, so it shows which request wrote it ({@link
 *       io.apexkv.sim.client.Values}).
 *   <li>{@link io.apexkv.sim.client.Journal} and {@link io.apexkv.sim.client.TransactionJournal}
 *       write down what clients requested and what they were told. These histories are checked at
 *       the end.
 * </ul>
 */
package io.apexkv.sim.client;
