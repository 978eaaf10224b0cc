package io.apexkv.kernel;

/** What a node has to do with leaders that answer reads alone, under a lease (thesis, 6.4.1). */
public enum ReadLeases {
  /** No server of the cluster has ever used one. */
  NONE,
  /** Other servers may use them. So after a boot this one keeps what it may have promised. */
  HONOURED,
  /** The same, and it uses them when it leads. */
  USED
}
