package io.apexkv.cli.exchange;

import io.apexkv.kernel.base.Nullable;
import java.nio.file.Path;
import java.time.Duration;

/**
 * How to reach one member of etcd.
 *
 * @param authorities null for those of the system
 * @param certificate null exactly if the key is
 * @param timeout of one request
 */
public record EtcdAddress(
    String host,
    int port,
    boolean hasTls,
    @Nullable Path authorities,
    @Nullable Path certificate,
    @Nullable Path key,
    Duration timeout) {}
