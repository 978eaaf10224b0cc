/**
 * {@code ./apex etcd}: a stateless proxy that serves a keyspace with history in etcd's protocol.
 * {@link io.apexkv.etcd.EtcdEndpoint} wires three parts: {@code link} connects to the cluster,
 * {@code service} implements the RPCs, and {@code port} owns the sockets.
 */
package io.apexkv.etcd;
