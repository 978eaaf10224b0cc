/**
 * Marks are rare paths with names. They show that a campaign has reached these paths.
 *
 * <ul>
 *   <li>A {@link io.apexkv.sim.marks.Mark} has a name, a story that says why it is worth counting,
 *       and a test for the plans that make it possible.
 *   <li>{@link io.apexkv.sim.marks.RarePath} has the marks of every run; a feature declares its
 *       own. Marks that a kernel reports have the names of {@link io.apexkv.kernel.Trace}; the
 *       others are seen from outside.
 *   <li>{@link io.apexkv.sim.marks.Needs} says what a plan must contain.
 *   <li>If enough seeds of a campaign enable a mark and none hits it, the campaign fails. Then the
 *       simulator does not get where it should, or the path was closed by accident.
 * </ul>
 */
package io.apexkv.sim.marks;
