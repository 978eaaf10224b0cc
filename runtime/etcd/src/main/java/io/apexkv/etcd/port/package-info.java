/**
 * The endpoint's sockets, and gRPC on Netty's HTTP/2. {@link io.apexkv.etcd.port.ClientPort}
 * accepts connections, {@code Http2Pipeline} routes streams, and {@code GrpcStream} runs a call.
 *
 * <p>grpc-java's server does not fit: it rejects plain HTTP/2 requests, which etcd serves on the
 * same port, and it buffers each response whole, while a Range may be larger than the heap.
 */
package io.apexkv.etcd.port;
