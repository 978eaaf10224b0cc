/**
 * etcd's calls, without sockets. A port starts them at {@link io.apexkv.etcd.service.EtcdServices}.
 * All of them run on one thread, so nothing here has a lock.
 *
 * <p>A service reaches the cluster only through its {@link io.apexkv.etcd.service.EtcdCall}, which
 * checks the caller's rights and counts the memory.
 */
package io.apexkv.etcd.service;
