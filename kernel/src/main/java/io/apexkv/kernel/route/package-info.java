/**
 * Finds the leader of a request's group, or waits for one. {@code Routes} decides on a {@code
 * Route}:
 *
 * <pre>
 *   led here                    the caller serves it
 *   led here, but no capacity   HeldRequests
 *   led elsewhere, or nowhere   Forwards, or a REDIRECT if the client wants that
 *   led here, but reserved      HeldRequests, until the Reservations end
 *   a read for this replica     ReplicaReads
 * </pre>
 *
 * A request that has waited begins again, through {@code Retry}. {@code Backpressure} tells the
 * host which clients should wait in their sockets instead.
 *
 * <p>Terms:
 *
 * <ul>
 *   <li><b>line</b>: the requests that wait for one group, in the order in which they came.
 *   <li><b>recall</b>: to take back what was sent to a leader that is lost.
 *   <li><b>question</b>: a replica's READ_INDEX to its leader.
 * </ul>
 */
package io.apexkv.kernel.route;
