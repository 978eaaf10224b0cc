package io.apexkv.etcd.service;

/**
 * The charge for encoded bytes that several streams send. They count once, while any holds them.
 */
public final class SharedBytes {

  final int size;

  /** The unwritten replies that contain these bytes. Used on the services' thread. */
  int holders;

  public SharedBytes(int size) {
    this.size = size;
  }
}
