package io.apexkv.etcd.copy;

import io.apexkv.admin.tls.ClientTlsFiles;
import java.time.Duration;

/**
 * How to reach one member of etcd.
 *
 * @param timeout of one request
 */
public record EtcdAddress(
    String host, int port, boolean hasTls, ClientTlsFiles tls, Duration timeout) {}
