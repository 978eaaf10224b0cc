/**
 * How a node starts; {@link io.apexkv.admin.bootstrap.NodeLauncher} has the sequence.
 *
 * <p>{@code apex node --bootstrap}: a node with an empty directory formats it, but never for an id
 * that has run in its cluster before. Such a node could vote twice, and forget writes.
 *
 * <p>Asking the others is not enough: those who remember the id may be down. So the cluster's id is
 * made from the directories of its founders:
 *
 * <ol>
 *   <li>Each empty directory gets a random <b>token</b>, which the node saves and tells the others
 *       ({@link io.apexkv.admin.bootstrap.Founder}).
 *   <li>A node that has the tokens of all founders <b>agrees</b> to their hash as the cluster's id.
 *       It saves and tells that too.
 *   <li>It formats when all have agreed to this id, or when a server already runs with it.
 *       Formatting deletes the token.
 * </ol>
 *
 * <p>So a node only ever formats for a cluster id that contains a token which was never used. A
 * lost directory takes its token with it. Its node can come back only by a join, under a new id.
 * {@link io.apexkv.admin.bootstrap.BootstrapStep} has the rule, without any input or output.
 *
 * <p>If all founders are empty, they would found a second cluster beside the servers that joined
 * the first. Those servers keep connecting, so a founder listens for them before it agrees ({@link
 * io.apexkv.admin.bootstrap.FounderPort}). They may be down too, so a cluster only outgrows its
 * founders if their options rule a founding out ({@link
 * io.apexkv.admin.bootstrap.SecondClusterCheck}).
 */
package io.apexkv.admin.bootstrap;
