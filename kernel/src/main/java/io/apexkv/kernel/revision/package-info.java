/**
 * Keyspaces with history. All that they have is ordinary items of group 1, so snapshots, tables,
 * backups and repairs carry them. {@code ItemKey} lists these items.
 *
 * <ul>
 *   <li>A <i>revision</i> is all that one transaction or the end of one lease has changed.
 *   <li>A <i>version</i> is what one change has made of one key. It never changes, and its
 *       <i>place</i> is its revision and its position in that.
 *   <li>The <i>head</i> of a key is a copy of its newest version. Older ones are chained behind it.
 *   <li>The <i>ledger</i> has the numbers of a keyspace. No read begins below its <i>floor</i>.
 *       Some time later the floor is <i>sealed</i>: no read goes on below it, and ticks free what
 *       only such reads need.
 * </ul>
 *
 * <p>{@link io.apexkv.kernel.revision.Revisions} applies entries, and {@link
 * io.apexkv.kernel.revision.RevisionReader} answers reads. Any item may be on disk. So both work in
 * <i>steps</i>, whose methods return false if they have to wait, and are then called again. A step
 * changes nothing before it has all of its items.
 */
package io.apexkv.kernel.revision;
