/** A node's log messages. Get loggers from {@link io.apexkv.server.log.NodeLogger}. */
package io.apexkv.server.log;
