/**
 * What the nodes of a cluster say, and {@code apex status}, which shows it.
 *
 * <p>{@link io.apexkv.admin.NodeProbe} asks nodes. A {@link io.apexkv.cli.status.ClusterView} has
 * the answers of all nodes, and {@link io.apexkv.cli.status.Health} is the result. {@link
 * io.apexkv.cli.status.StatusTable} and {@link io.apexkv.cli.status.StatusJson} print it.
 */
package io.apexkv.cli.status;
