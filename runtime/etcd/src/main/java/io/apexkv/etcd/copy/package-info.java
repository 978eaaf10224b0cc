/**
 * Migration from and to etcd. Both directions copy one revision, preserving key revisions, versions
 * and lease ids, so that clients can resume, and etcd's users. Earlier history is not copied.
 *
 * <p>{@code EtcdImport} reads a running etcd, a snapshot, or a restored data directory. No etcd
 * request can set a key's revisions, so {@code EtcdExport} writes a file for {@code etcdctl
 * snapshot restore}.
 */
package io.apexkv.etcd.copy;
