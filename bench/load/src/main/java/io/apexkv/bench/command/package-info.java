/**
 * The command line of {@code apex bench}. Commands parse options, run the benchmarks of the parent
 * package, and pass the results to the package {@code report}.
 *
 * <ul>
 *   <li>{@code BenchCommand}: the named loads, or your own, on a new or a running cluster. It lists
 *       all subcommands.
 *   <li>{@code CompareCommand}: the same load on other systems.
 *   <li>{@code YcsbCommand}: YCSB, through the client libraries.
 *   <li>{@code PartsCommand}: single parts, with JMH.
 *   <li>{@code FigureCommand}: the base class of commands that measure the manual's figures.
 * </ul>
 */
package io.apexkv.bench.command;
