/**
 * {@code apex status}, and how commands reach a cluster. {@link io.apexkv.cli.status.ClusterViews}
 * finds the nodes, {@link io.apexkv.admin.health.StatusReport} judges them, and {@link
 * io.apexkv.cli.status.StatusTable} and {@link io.apexkv.cli.status.StatusJson} print the report.
 */
package io.apexkv.cli.status;
