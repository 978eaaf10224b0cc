/**
 * The files and processes of a cluster on this machine. Nothing here talks to a node.
 *
 * <ul>
 *   <li><em>Files</em>: {@link io.apexkv.cli.process.ClusterFiles} has the paths, {@link
 *       io.apexkv.cli.process.LocalCluster} the settings. {@link io.apexkv.cli.process.NewCluster}
 *       makes the data directories, {@link io.apexkv.cli.process.Wipe} deletes them.
 *   <li><em>Processes</em>: a {@link io.apexkv.cli.process.NodeProcess} is a process id with the
 *       time of the start, saved in a {@link io.apexkv.cli.process.PidFile}. {@link
 *       io.apexkv.cli.process.NodeStarter} starts nodes, {@link io.apexkv.cli.process.NodeStopper}
 *       stops them.
 * </ul>
 */
package io.apexkv.cli.process;
