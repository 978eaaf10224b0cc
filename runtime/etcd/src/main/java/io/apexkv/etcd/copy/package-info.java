/**
 * The ways from etcd and back. Both copy one revision, with the numbers of all keys and the ids of
 * all leases, so that clients can go on with what they remember. Earlier history is not copied.
 *
 * <p>{@code EtcdImport} reads a running etcd. No request to etcd can set a key's numbers, so {@code
 * EtcdExport} writes a file for {@code etcdctl snapshot restore}.
 */
package io.apexkv.etcd.copy;
