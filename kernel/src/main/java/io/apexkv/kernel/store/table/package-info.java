/**
 * Keys that have left memory: a small log-structured merge tree under the memory engine. Byte for
 * byte in {@code docs/reference/disk-format.md}.
 *
 * <p>Words:
 *
 * <ul>
 *   <li><b>memtable</b>: the memory engine of a group that has tables. It has the newest changes.
 *   <li><b>table</b>: a file of sorted items that never changes. A <b>run</b> is a list of tables
 *       in the order of their keys. A newer run hides the same key in older ones.
 *   <li><b>list</b>: the <b>heads</b> of some items of a table, in a second order.
 *   <li><b>row</b>: the item with which a snapshot names a table. So the snapshot's header is the
 *       only moment at which tables begin to count.
 *   <li><b>spill</b>: copies a memtable into a new run. <b>Merge</b>: makes one run of several.
 * </ul>
 *
 * <p>Classes:
 *
 * <ul>
 *   <li>{@code Tiers} joins the parts for the kernel. {@code TieredEngine} is a group's engine, and
 *       {@code ColdAccess} its way to the tables.
 *   <li>The format: {@code SortedTable}, {@code Runs}, {@code TableRows}, {@code TableBuilder},
 *       {@code IndexBlock}, {@code KeyFilter} and {@code TableStream}.
 *   <li>Reading: a {@code Lookup} or a {@code PageRead} makes a {@code TableDescent} through
 *       blocks, which come from the {@code BlockCache} or from {@code BlockReads}.
 *   <li>Lists: a {@code ListWriter} makes a {@code TableList}, and a {@code ListsRead} searches
 *       them. {@code ColdExpiry} follows their {@code ListFronts}; a {@code RenewableWalk} finds
 *       leases.
 *   <li>{@code FlatCopies} serve clients that know no tables.
 *   <li>Writing: {@code Spills} and {@code Merges} choose a {@code Spill} or a {@code Merge}, and a
 *       {@code TableJob} writes its tables one by one.
 *   <li>{@code GroupTables} knows who needs which table, and {@code TableFiles} makes and deletes
 *       them. {@code MemoryShares} divides the memory between memtables and cache.
 * </ul>
 */
package io.apexkv.kernel.store.table;
