/**
 * Multi-version concurrency control with etcd's data model, for keyspaces with history. All its
 * data is ordinary items of group 1, so snapshots, SSTables, backups and repairs carry it. {@code
 * MvccKey} lists the items, and {@code docs/internals/features.md} has a worked example.
 *
 * <ul>
 *   <li>A <i>revision</i> is the changes of one transaction, or of one lease revocation.
 *   <li>Each <i>change</i> stores an immutable <i>version</i> of one key, under its {@code
 *       ChangeId}.
 *   <li>A key's <i>head</i> is its index entry: a copy of the newest version's header, from which
 *       older versions are chained.
 *   <li>No read starts below the <i>compact revision</i>. After a grace period it becomes the <i>GC
 *       revision</i>: no read continues below it, and ticks delete the unreachable versions.
 * </ul>
 *
 * <p>{@link io.apexkv.kernel.mvcc.MvccStore} applies log entries, and {@link
 * io.apexkv.kernel.mvcc.MvccReader} serves reads. Any item may be on disk, so both work in
 * <i>steps</i>. A step returns false if it has to wait, and is then called again. It changes
 * nothing until all its items are pinned.
 */
package io.apexkv.kernel.mvcc;
