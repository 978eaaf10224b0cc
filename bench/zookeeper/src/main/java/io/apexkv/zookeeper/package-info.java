/**
 * The applications that {@code apex bench zookeeper} starts. Their arguments are a directory, the
 * instance's index, and three free ports for each instance.
 */
package io.apexkv.zookeeper;
