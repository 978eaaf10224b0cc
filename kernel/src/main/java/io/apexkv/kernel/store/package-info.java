/**
 * What a Raft group's applied entries have made: the contents, behind {@link
 * io.apexkv.kernel.store.Engine}.
 *
 * <p>From the outside in:
 *
 * <ul>
 *   <li>{@link io.apexkv.kernel.store.Engine}: get, put, delete; <em>prefetch</em> before them.
 *       {@link io.apexkv.kernel.store.ValueRef} points at a value where it lies.
 *   <li>{@link io.apexkv.kernel.store.MemoryEngine}: the engine that keeps everything in memory.
 *   <li>{@link io.apexkv.kernel.store.Cursor}: iterates over all keys, also those that the LSM tree
 *       of the package {@code lsm} has flushed. Only the store uses its {@code DiskTier}.
 *   <li>{@code HashTable}: from the hash of a key to the address of its <em>item</em> (key and
 *       value, {@code Items}). Extendible hashing: a <em>directory</em> of pages that are split and
 *       merged one at a time. {@code TablePage}: a page, Robin Hood hashing with backward shift.
 *   <li>{@code OrderedKeys}: the items in the order of their keys, a B+ tree. {@code KeyPages}: its
 *       pages. {@code KeyNames}: how it refers to items. {@code KeySpread}: how it changes its
 *       shape. {@code KeyPageStock}: its memory.
 *   <li>{@code ExpiryOrder}: the items that have an expiry time, in the order of these times, and
 *       of their leases. Each order is an {@code ItemTreap}.
 *   <li>{@code Sweep}: gives all items to an {@link io.apexkv.kernel.store.ItemSink} as they are at
 *       one moment, while the engine goes on: what snapshots are made of.
 *   <li>{@link io.apexkv.kernel.store.Slabs}: the memory of all engines of a node. A <em>slot</em>
 *       holds one item; a <em>slab</em> is a block cut into slots of one size class ({@code
 *       SizeClasses}); a leader asks whether an entry's {@code MemoryDemand} fits.
 *   <li>{@code Blocks}: buddies; cuts the chunks of {@link io.apexkv.kernel.Memory} into blocks of
 *       16 KiB and more, and gives whole chunks back.
 *   <li>{@link io.apexkv.kernel.store.DigestingEngine}: one number to compare the contents of two
 *       replicas by, for tests.
 * </ul>
 */
package io.apexkv.kernel.store;
