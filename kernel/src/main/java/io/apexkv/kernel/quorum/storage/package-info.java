/**
 * What one server stores of quorum keyspaces. It knows no peer and no request.
 *
 * <ul>
 *   <li>Writes: a {@code RegisterOp} goes through the {@code LocalLog}. {@code Registers} applies
 *       it, and keeps the highest {@code Stamp} of each key.
 *   <li>Encoding: {@code StoredKey}, and {@code LocalItem} for tools. {@code KeyCursor} and {@code
 *       StoredKeyIterator} iterate over stored keys.
 *   <li>For each keyspace: a {@code Shelf} has its digests and counts, and a {@code Note} its
 *       durable metadata.
 *   <li>Corruption: {@code DamagedLeaves}, {@code LostWrites} and {@code LeafDigests}.
 * </ul>
 */
package io.apexkv.kernel.quorum.storage;
