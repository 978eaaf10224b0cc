/**
 * Faults on a real cluster: {@code chaos}, and {@code demo} to watch.
 *
 * <ul>
 *   <li><em>The driver</em>: {@link io.apexkv.tools.chaos.ChaosRun} executes a {@link
 *       io.apexkv.tools.chaos.ChaosPlan}, and returns a {@link io.apexkv.tools.chaos.ChaosReport}.
 *   <li><em>Faults</em>: each mode is a {@link io.apexkv.tools.chaos.Nemesis}. To add a kind of
 *       fault, implement that interface, and select it in {@link
 *       io.apexkv.tools.chaos.ChaosCommand}.
 *   <li><em>Clients</em>: a {@link io.apexkv.tools.chaos.ChaosClients} has {@link
 *       io.apexkv.tools.chaos.ChaosClient}s. Each has a script of {@link
 *       io.apexkv.tools.chaos.Invocation}s, a {@link io.apexkv.tools.chaos.OperationPace} and an
 *       {@link io.apexkv.tools.chaos.Invoker}, which sends them: correctly, or with a deliberate
 *       mistake, a {@link io.apexkv.tools.chaos.ClientBug}.
 *   <li><em>Evidence</em>: the {@link io.apexkv.tools.chaos.HistoryRecorder} writes the history,
 *       and the {@link io.apexkv.tools.chaos.FailoverMeter} measures how long nothing is
 *       acknowledged. A {@link io.apexkv.tools.chaos.HistoryCheck} is the result of checking the
 *       history. {@link io.apexkv.tools.chaos.ChaosMinimum} says how much must happen at least.
 *   <li><em>The demo</em>: {@link io.apexkv.tools.chaos.DemoNemesis} writes every key once and
 *       reads all of them afterwards. A {@link io.apexkv.tools.chaos.Picture} of {@link
 *       io.apexkv.tools.chaos.BarChart} and a {@link io.apexkv.tools.chaos.FaultLog} is drawn on a
 *       {@link io.apexkv.tools.chaos.Canvas}.
 * </ul>
 */
package io.apexkv.tools.chaos;
