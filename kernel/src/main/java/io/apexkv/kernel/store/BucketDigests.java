package io.apexkv.kernel.store;

import java.nio.ByteBuffer;

/**
 * Digests of an engine's items, which its owner keeps in memory. Each covers a <em>bucket</em> of
 * adjacent keys, so they show which buckets had items in an unreadable block.
 */
public interface BucketDigests {

  /** The bucket of a key or bound that fills its buffer. Buckets ascend with their keys. */
  long bucketOf(ByteBuffer key);

  /** An item's summand in its bucket's digest. */
  long digestOf(ValueRef item);

  /** Whether a bucket has this digest. If not, the owner must expect to lose keys of the bucket. */
  boolean verify(long bucket, long digest);

  /** Calls {@link #verify} with the empty digest for all buckets in {@code [from, to)}. */
  void verifyEmpty(long from, long to);

  /** Reports a key that the engine is about to lose, and its version. The key fills its buffer. */
  void losing(ByteBuffer key, long version);

  /** Reports that the buckets in {@code [from, to)} may also lose keys that are unknown. */
  void losingUnknown(long from, long to);
}
