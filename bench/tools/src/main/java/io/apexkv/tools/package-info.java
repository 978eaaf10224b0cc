/**
 * Test and release tools: {@code chaos}, {@code demo}, {@code dist}, and the registration of the
 * simulator's commands. No server needs this module. Its tests include those of the command line
 * that need all commands, or a cluster of {@code trial}.
 */
package io.apexkv.tools;
