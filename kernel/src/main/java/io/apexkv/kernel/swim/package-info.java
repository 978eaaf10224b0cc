/**
 * Gossip: which servers seem alive. It is an opinion. It adds and removes nobody, and never changes
 * a quorum.
 *
 * <p>The protocol is SWIM (Das, Gupta and Motivala, DSN 2002) with Lifeguard (Dadgar, Phillips and
 * Currey, 2018). {@code docs/reference/gossip.md} says where it differs from them.
 *
 * <ul>
 *   <li>A <i>probe</i> is a PING, directly and then through <i>helpers</i>. {@link
 *       io.apexkv.kernel.swim.Probes} runs them in <i>rounds</i>.
 *   <li>A server whose probe fails <i>accuses</i> the target, which is then <i>suspect</i>. {@link
 *       io.apexkv.kernel.swim.Suspicion} says for how long.
 *   <li>An accusation is about one <i>incarnation</i> of a server. The server <i>refutes</i> it by
 *       taking a higher one. Nobody else raises that number.
 *   <li>A {@link io.apexkv.kernel.swim.Belief} is what this node knows of one server. Every {@link
 *       io.apexkv.kernel.swim.Datagram} carries all {@link io.apexkv.kernel.swim.Beliefs}.
 *   <li>{@link io.apexkv.kernel.swim.LocalHealth} slows a node down that may be the problem itself.
 *   <li>{@link io.apexkv.kernel.swim.Gossip} joins these parts, and gives {@link
 *       io.apexkv.kernel.swim.Opinion}s to the rest of the kernel.
 * </ul>
 */
package io.apexkv.kernel.swim;
