/**
 * {@code apex node} runs one server in this process, and {@code apex format} makes its data
 * directory.
 *
 * <p>Each line of a node's log has the name of its logger, and operators filter by it. So the
 * loggers here have fixed names, which do not follow their classes.
 */
package io.apexkv.cli.node;
