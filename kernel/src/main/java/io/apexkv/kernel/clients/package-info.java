/**
 * Client connections, admission control and the response path. Independent of Raft groups.
 *
 * <ul>
 *   <li>A {@code Request} identifies the waiting client. {@code Admission} counts it while it is
 *       pending, for its {@code Connection} and for the node.
 *   <li>{@code Answers} encodes each answer. It leaves through the {@code ReplyQueue} to a client,
 *       in its {@code AnswerOrder} if the client needs one, or through {@code ForwardAnswers} to a
 *       peer.
 *   <li>{@code ForwardLink} carries clients' frames between servers.
 * </ul>
 *
 * <p>Terms:
 *
 * <ul>
 *   <li><b>origin</b>: who waits for an answer: a connection, or a peer that forwarded for one.
 *   <li><b>pending</b>: admitted and not answered; bounded in bytes.
 *   <li><b>ordered</b>: a request whose client matches answers by their order, and follows no
 *       redirect.
 *   <li><b>kept</b>: a copy of a frame that waits in the node's memory.
 * </ul>
 */
package io.apexkv.kernel.clients;
