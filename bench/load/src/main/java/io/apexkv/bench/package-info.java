/**
 * {@code apex bench}: how fast a cluster is, compared with the limits of the machine.
 *
 * <p>A speed alone says little. So after each load the command measures two <i>floors</i> with the
 * same connections, depth and sizes. The first is a server that only answers: no server with this
 * protocol can be faster on these sockets. The second is a loop of durable writes of the same
 * batches: nothing durable can be faster on this disk. The ratio to the floors depends on the code
 * and hardly on the machine. The report also has the CPU time of each process, since on a small
 * machine the processes compete for it.
 *
 * <ul>
 *   <li>This package measures. The package {@code report} presents the results, and {@code command}
 *       has the command line.
 *   <li>{@link io.apexkv.bench.Preset}: the named loads.
 *   <li>{@link io.apexkv.bench.Floors}: the floors; {@link io.apexkv.bench.EchoServer} is the
 *       first.
 *   <li>{@link io.apexkv.bench.FloorRatios}: the ratios that a smoke run is compared with; {@code
 *       Calibration} writes them.
 * </ul>
 */
package io.apexkv.bench;
