/**
 * etcd's JSON gateway. {@link io.apexkv.etcd.gateway.Gateway} takes over a channel, {@code
 * GatewayConnection} reads a request, {@code GatewayRoutes} finds its method, and {@code
 * GatewayCall} runs it. Replies are printed on the services' thread, and the rest runs on the
 * channel's event loop.
 */
package io.apexkv.etcd.gateway;
