/**
 * Faults on a real cluster: {@code chaos}, and {@code demo} to watch.
 *
 * <ul>
 *   <li><em>The driver</em>: {@link io.apexkv.cli.chaos.ChaosRun} executes a {@link
 *       io.apexkv.cli.chaos.ChaosPlan}, and returns a {@link io.apexkv.cli.chaos.ChaosReport}.
 *   <li><em>Faults</em>: each mode is a {@link io.apexkv.cli.chaos.Nemesis}. To add a kind of
 *       fault, implement that interface, and select it in {@link io.apexkv.cli.chaos.ChaosCommand}.
 *   <li><em>Clients</em>: a {@link io.apexkv.cli.chaos.ChaosClients} has {@link
 *       io.apexkv.cli.chaos.ChaosClient}s. Each has a script of {@link
 *       io.apexkv.cli.chaos.Invocation}s, a {@link io.apexkv.cli.chaos.OperationPace} and an {@link
 *       io.apexkv.cli.chaos.Invoker}, which sends them: correctly, or with a deliberate mistake, a
 *       {@link io.apexkv.cli.chaos.ClientBug}.
 *   <li><em>Evidence</em>: the {@link io.apexkv.cli.chaos.HistoryRecorder} writes the history, and
 *       the {@link io.apexkv.cli.chaos.FailoverMeter} measures how long nothing is acknowledged. A
 *       {@link io.apexkv.cli.chaos.HistoryCheck} is the result of checking the history. {@link
 *       io.apexkv.cli.chaos.ChaosMinimum} says how much must happen at least.
 *   <li><em>The demo</em>: {@link io.apexkv.cli.chaos.DemoNemesis} writes every key once and reads
 *       all of them afterwards. A {@link io.apexkv.cli.chaos.Picture} of {@link
 *       io.apexkv.cli.chaos.BarChart} and a {@link io.apexkv.cli.chaos.FaultLog} is drawn on a
 *       {@link io.apexkv.cli.chaos.Canvas}.
 * </ul>
 */
package io.apexkv.cli.chaos;
