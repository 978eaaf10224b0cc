/**
 * The commands for a cluster on this machine, for trying, developing and testing: {@code up},
 * {@code down}, {@code kill}, {@code restart}, {@code logs}, and also {@code transfer}. They start
 * and stop processes, and {@link io.apexkv.cli.local.HealthWait} waits until the nodes say that
 * they are well.
 */
package io.apexkv.cli.local;
