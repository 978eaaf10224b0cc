/**
 * etcd's RPCs, independent of the transport, which starts them through {@link
 * io.apexkv.etcd.service.EtcdServices}. All run on one thread, so nothing here has a lock.
 *
 * <p>A service reaches the cluster only through its {@link io.apexkv.etcd.service.EtcdCall}, which
 * checks the caller's permissions and accounts for memory.
 */
package io.apexkv.etcd.service;
