package io.apexkv.etcd.service;

import java.time.Duration;

/**
 * How much history automatic compaction keeps. At most one component is not zero.
 *
 * @param period for etcd's periodic mode
 * @param revisions for etcd's revision mode
 */
public record Retention(Duration period, long revisions) {

  /** No automatic compaction, which is etcd's default. */
  public static final Retention UNLIMITED = new Retention(Duration.ZERO, 0);
}
