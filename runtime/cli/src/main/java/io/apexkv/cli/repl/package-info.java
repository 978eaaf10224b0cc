/**
 * {@code apex cli}: commands to a cluster, typed, piped or given as options.
 *
 * <ul>
 *   <li>{@link io.apexkv.cli.repl.CliCommand}: finds the cluster, and reads commands from
 *       arguments, a pipe or a prompt.
 *   <li>{@link io.apexkv.cli.repl.CliArguments}: which arguments are options, nodes or a command.
 *   <li>{@link io.apexkv.cli.repl.CommandWords}: the words of one command, from a line with its
 *       quoting rules (LineWords) or as the shell cut them (ShellWords).
 *   <li>{@link io.apexkv.cli.repl.StatementReader}: refuses what a line may not mean (Ambiguity).
 *   <li>{@link io.apexkv.cli.repl.Statement}: one parsed command; {@link io.apexkv.cli.repl.Verb}
 *       lists all commands.
 *   <li>{@link io.apexkv.cli.repl.Interpreter}: runs statements, shows their outcomes, and
 *       remembers the worst of them for the exit code.
 *   <li>{@link io.apexkv.cli.repl.OutcomeText}: an outcome in words, or as JSON.
 *   <li>{@link io.apexkv.cli.repl.Prompt}: the prompt at a terminal.
 * </ul>
 */
package io.apexkv.cli.repl;
