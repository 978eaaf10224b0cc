package io.apexkv.etcd;

import io.apexkv.admin.tls.EndpointTls;
import io.apexkv.kernel.base.Nullable;
import java.net.InetSocketAddress;

/**
 * A socket that an endpoint listens on.
 *
 * @param option what the user must change if it can't be bound
 * @param tls null for plain text
 * @param hasApi false for probes and metrics only
 */
public record Listener(
    String option, InetSocketAddress address, @Nullable EndpointTls tls, boolean hasApi) {}
