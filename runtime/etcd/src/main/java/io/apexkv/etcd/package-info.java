/**
 * {@code ./apex etcd}: serves a keyspace with history in etcd's protocol, and keeps nothing on
 * disk. {@link io.apexkv.etcd.EtcdEndpoint} joins three parts: {@code link} reaches the cluster,
 * {@code service} has the meaning of each call, and {@link io.apexkv.etcd.GrpcPort} has the
 * sockets.
 */
package io.apexkv.etcd;
