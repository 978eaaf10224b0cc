/**
 * The command line {@code ./apex}. {@link io.apexkv.cli.Main} lists the commands, and reports
 * mistakes and bugs. A <em>command</em> is one picocli class with its own help, examples and exit
 * codes.
 *
 * <p>The packages, from the bottom. None uses one of a later row, or this one:
 *
 * <ol>
 *   <li>{@code log}: a node's messages.
 *   <li>{@code config}, {@code tls}: the options of a node, and keys and certificates.
 *   <li>{@code process}: the files and processes of a cluster on this machine.
 *   <li>{@code status}: what the nodes of a cluster say.
 *   <li>{@code bootstrap}: how a node gets its data directory.
 *   <li>{@code local}: {@code up} and the other commands for a cluster on this machine.
 *   <li>The other commands: {@code node}, {@code repl}, {@code server}, {@code backup}, {@code
 *       exchange}, {@code offline}, {@code etcd}.
 * </ol>
 */
package io.apexkv.cli;
