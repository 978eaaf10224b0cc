import type { Bytes, KeyValue, Page, RequestOptions, Scan } from './index.js';

/**
 * A quorum keyspace. It is not linearizable. Keys have 1 to 4,090 bytes.
 *
 * A write that may have been applied is never sent again: it is rejected with UnknownOutcomeError.
 */
export interface QuorumKeyspace {
  /** The value of a key as text, or null if the key is absent. */
  get(key: Bytes, options?: RequestOptions): Promise<string | null>;

  /** The value of a key, if it has one, with its stamp. */
  getStamped(key: Bytes, options?: RequestOptions): Promise<Stamped>;

  /** Sets a key, unless it has a write with a higher stamp. */
  put(key: Bytes, value: Bytes, options?: RequestOptions): Promise<Stamped>;

  /** Removes a key, unless it has a write with a higher stamp. It does not tell whether the key had a value. */
  delete(key: Bytes, options?: RequestOptions): Promise<Stamped>;

  /**
   * The keys of a scan or prefix, in their order. Each is read as get reads it, but never sloppily. It throws
   * FailedError if a partition has too few copies.
   */
  scan(scan?: Scan | Bytes, options?: RequestOptions): AsyncGenerator<StampedKeyValue, void>;

  /** Like scan, but only the keys, as text. */
  keys(scan?: Scan | Bytes, options?: RequestOptions): AsyncGenerator<string, void>;

  /** The first keys of a scan. Its index is 0. */
  scanPage(scan?: Scan | Bytes, options?: RequestOptions): Promise<Page & { readonly items: StampedKeyValue[] }>;
}

/** A key of a quorum keyspace. Its version and created are 0. */
export interface StampedKeyValue extends KeyValue {
  /** Absent after keysOnly. */
  readonly stamp?: WriteStamp;
}

/** Of two writes of a key, the one with the higher stamp wins. */
export interface WriteStamp {
  /** Unix milliseconds × 65,536 + a count. */
  readonly time: bigint;
  /** Decides between equal times. */
  readonly origin: number;
}

/** An answer of a quorum keyspace. */
export interface Stamped {
  /** Of this write, or of the one that this read has found. */
  readonly stamp: WriteStamp;
  /** There was no quorum of copies, so the keyspace's promises do not hold. */
  readonly sloppy: boolean;
  /** Null unless a read has found one. */
  readonly value: Buffer | null;
  /** The value, read as UTF-8. */
  readonly text: string | null;
}
