/**
 * The options of a node ({@link io.apexkv.cli.config.NodeOptions}), also from a file and from the
 * environment.
 *
 * <ul>
 *   <li><b>name</b>: an option without its dashes, such as {@code log-level}. The options are
 *       declared once, for picocli. File and environment only give text for them.
 *   <li><b>source</b>: where a value stands. The first of these counts: the command line, the
 *       environment ({@link io.apexkv.cli.config.NodeVariables}), the node's entry in the file, the
 *       top of the file ({@link io.apexkv.cli.config.ConfigFile}).
 *   <li>{@link io.apexkv.cli.config.MachineMemory}: the default of {@code --memory} on a small
 *       machine, and the warning of too much.
 * </ul>
 */
package io.apexkv.cli.config;
