/**
 * Keyspaces with history. The checks see only what clients are told, and share no code with the
 * kernel.
 *
 * <p>A {@code Curator} creates, loads, compacts and drops keyspaces. Each {@code Reviser} reads and
 * writes them through {@code JudgedCalls}, and a {@code FeedReader} and a {@code HubReader} watch
 * them. All of that goes into one {@code RevisionLedger} for each keyspace.
 *
 * <p>In the end, {@code RevisionReplay} builds a {@code RevisionModel} with every revision: it runs
 * the acknowledged transactions in the order of their revisions. Nobody was told of the other
 * revisions, so a {@code Scribe} follows all changes. A write with an unknown outcome, or the end
 * of a lease, must explain each of them exactly. Then all answers are compared with the model.
 */
package io.apexkv.sim.feature.revisions;
