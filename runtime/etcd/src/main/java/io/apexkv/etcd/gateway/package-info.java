/**
 * etcd's JSON gateway. {@link io.apexkv.etcd.gateway.GatewayServer} accepts connections, {@code
 * GatewayConnection} reads a request, {@code GatewayRoutes} finds its method, and {@code
 * GatewayCall} runs it. Everything runs on the services' thread, so nothing here needs a lock.
 */
package io.apexkv.etcd.gateway;
