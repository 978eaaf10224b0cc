/**
 * The client's side of keyspaces with history. Like {@code client.core} it has no socket, thread or
 * clock, so the simulator runs it. {@link io.apexkv.client.history.HistoryCalls} has the requests,
 * and {@link io.apexkv.client.history.ChangeFeed} follows changes.
 *
 * <p>Arrays are not copied. Do not change one that was given to a class here.
 */
package io.apexkv.client.history;
