/**
 * Runs the etcd services on a simulated cluster, in simulated time. A run depends only on its seed.
 *
 * <p>The services, the Java client's core and the nodes are real. The transports, the polling of
 * the leader and the storage of the user table are simulated. Snapshots, membership, passwords, TLS
 * and HTTP are left out.
 */
package io.apexkv.tools.etcdsim;
