/**
 * What watches read: the recent changes of keys on this node. Changes are no replicated state.
 *
 * <ul>
 *   <li>A <i>change</i> is what one entry did to one key. {@link
 *       io.apexkv.kernel.watch.RecordingEngine} sees all of them.
 *   <li>{@link io.apexkv.kernel.watch.ChangeRing} holds the changes of all groups, and forgets the
 *       oldest. <i>Links</i> in it chain the changes of one group, and those of one topic.
 *   <li>{@link io.apexkv.kernel.watch.GroupHistory} is one group's part. It has all changes above
 *       its <i>floor</i>.
 *   <li>A <i>topic</i> is a key or prefix that somebody watches. {@code Topics} finds those of a
 *       key.
 *   <li>A {@link io.apexkv.kernel.watch.WatchCursor} is one watch: a place in a chain.
 *   <li>{@link io.apexkv.kernel.watch.HiddenKeyEngine} keeps hidden keys away from all this. One
 *       kind of them is the <i>mark</i> with which Redis' WATCH notices changes; that is
 *       replicated.
 *   <li>{@link io.apexkv.kernel.watch.ReadSets} notes the changes that invalidate cross-partition
 *       reads.
 * </ul>
 *
 * <p>Requests and answers are in {@code service.WatchService}. See {@code docs/guides/watches.md}.
 */
package io.apexkv.kernel.watch;
