/**
 * etcd's RPCs, independent of the transport, which starts them through {@link
 * io.apexkv.etcd.service.EtcdServices}. All run on one thread, so nothing here has a lock.
 *
 * <p>A service reaches the cluster only through its {@link io.apexkv.etcd.service.EtcdCall}. Its
 * parts are {@code CallAccess} for permissions, {@code CallMemory} for the memory budget, {@code
 * CallRequests} for requests and their retries, and {@code CallOutput} for streaming.
 */
package io.apexkv.etcd.service;
