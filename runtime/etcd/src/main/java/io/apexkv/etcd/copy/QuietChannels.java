package io.apexkv.etcd.copy;

import io.grpc.ChannelCredentials;
import io.grpc.Grpc;
import io.grpc.ManagedChannelBuilder;
import io.netty.util.internal.logging.InternalLoggerFactory;
import io.netty.util.internal.logging.JdkLoggerFactory;

/** gRPC channels for commands without a log setup. Logback would print each frame and its data. */
public final class QuietChannels {

  private QuietChannels() {}

  public static ManagedChannelBuilder<?> to(String host, int port, ChannelCredentials credentials) {
    InternalLoggerFactory.setDefaultFactory(JdkLoggerFactory.INSTANCE);
    return Grpc.newChannelBuilderForAddress(host, port, credentials);
  }
}
