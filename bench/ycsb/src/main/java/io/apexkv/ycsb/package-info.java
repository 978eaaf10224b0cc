/**
 * Bindings of YCSB. Each does a read, an update and an insert in one atomic request.
 *
 * <ul>
 *   <li>{@link io.apexkv.ycsb.ApexBinding} and {@link io.apexkv.ycsb.EtcdBinding} keep each field
 *       in a key of its own; {@link io.apexkv.ycsb.OrderedBinding} has the layout.
 *   <li>{@link io.apexkv.ycsb.RedisBinding} keeps each record in a hash.
 *   <li>{@link io.apexkv.ycsb.CoreClient} drives them for {@code apex bench ycsb}. YCSB's own
 *       client needs only the bindings.
 * </ul>
 */
package io.apexkv.ycsb;
