/**
 * Counts what goes into the kernel and what comes out of it. The event loop writes the numbers,
 * without locks and without allocation. Any thread may read them. Start at {@link
 * io.apexkv.server.meter.NodeMeters}.
 */
package io.apexkv.server.meter;
