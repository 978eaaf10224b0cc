/**
 * One run, from the first boot to the last verdict: a plan, a world, its clients and its checks.
 *
 * <ul>
 *   <li>{@link io.apexkv.sim.run.Run} runs the phases, for the features that {@link
 *       io.apexkv.sim.run.Features} lists.
 *   <li>{@link io.apexkv.sim.run.RunResult} is the result. It depends only on the plan and has no
 *       times of a real clock.
 *   <li>{@link io.apexkv.sim.run.KernelSubject} puts the kernel into a world. {@link
 *       io.apexkv.sim.run.LateEngine} is a storage engine that answers late.
 * </ul>
 */
package io.apexkv.sim.run;
