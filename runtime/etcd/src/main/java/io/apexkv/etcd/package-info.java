/** Serves a keyspace with history in etcd's protocol. */
package io.apexkv.etcd;
