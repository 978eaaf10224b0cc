/// <reference types="node" />

import type { ConnectionOptions } from 'node:tls';
import type { QuorumKeyspace, Stamped, StampedKeyValue, WriteStamp } from './keyspace.js';

export type { QuorumKeyspace, Stamped, StampedKeyValue, WriteStamp };

/** Keys have 1 to 4,096 bytes, values at most 1 MiB. Strings are sent as UTF-8. */
export type Bytes = string | Uint8Array;

export interface RequestOptions {
  /** Ends the request with the code ABORTED. A write that may have been applied ends with UnknownOutcomeError. */
  signal?: AbortSignal;
}

export interface NodeOptions extends RequestOptions {
  /** The node to ask, as "host:port". Default: any node. */
  address?: string;
}

export interface ClientOptions {
  /** How long a request may take, with all its retries. Default: 5000. */
  timeoutMillis?: number;
  /** How long a node may leave a request unanswered before the client tries another one. Default: 1500. */
  attemptTimeoutMillis?: number;
  /** How long connecting to a node may take. Default: 1000. */
  connectTimeoutMillis?: number;
  /**
   * Connects with TLS only: true for Node's authorities, or options like { ca, cert, key }. A node's certificate must be
   * for the host that was dialled, or for `servername`. Default: plain text.
   *
   * A synchronous function is called for each new connection, so that it can reload certificates. If it throws or returns
   * invalid options, the last valid ones stay in use.
   */
  tls?: boolean | ConnectionOptions | (() => ConnectionOptions);
  /** Logs in with it. Without `tls`, the client then connects only to loopback addresses. */
  token?: string;
  /** Logs in with `password` instead. A node needs about a second to check that for the first time. */
  user?: string;
  password?: string;
  /** Sends the secret without TLS also beyond loopback, as to a proxy that adds TLS. */
  allowPlainText?: boolean;
}

/**
 * Who answers a read. Except for 'leader', reads go to the addresses that you gave the client, in turn.
 *
 * - 'leader': the leader of the key's group. The read is linearizable.
 * - 'any-replica': any replica, after it has asked the leader how far the log is. The read is linearizable.
 * - 'stale': any voting replica, at once, also without a leader. The value can be of any age.
 */
export type ReadFrom = 'leader' | 'any-replica' | 'stale';

/**
 * A client of an ApexKV cluster. It follows the leaders, and retries a request until its time is over. No write is
 * applied twice. Requests that are pending at the same time are pipelined, and may be applied in any order.
 *
 * A request without a definite answer is rejected with FailedError or UnknownOutcomeError. An invalid argument is
 * rejected with TypeError or RangeError, and nothing is sent. At most 16,384 requests with 64 MiB may be pending.
 * Further ones fail with the code BUSY.
 */
export class ApexClient {
  /**
   * The client connects when it has something to ask.
   *
   * @param addresses "host:port,host:port". Default: 127.0.0.1:7001.
   */
  constructor(addresses?: string, options?: ClientOptions);
  constructor(host: string, port: number, options?: ClientOptions);

  /** This client with another source for get, getBuffer and getItem. Closing one closes the other. */
  reading(from: ReadFrom): ApexClient;

  /**
   * This client with a fencing token on all its writes and transactions. They fail with FencedError unless the token
   * holds the lock when they are applied. The lock and their keys must be in one group, unless the cluster allows
   * cross-partition transactions. Its close does nothing.
   */
  fenced(lock: Bytes, token: number): ApexClient;

  /** A quorum keyspace. It uses this client's connections. On a fenced client, this throws a TypeError. */
  keyspace(name: string): QuorumKeyspace;

  /** The value of a key as text, or null if the key is absent. */
  get(key: Bytes, options?: RequestOptions): Promise<string | null>;

  /** The value of a key, or null if the key is absent. */
  getBuffer(key: Bytes, options?: RequestOptions): Promise<Buffer | null>;

  /** The value of a key with its version, or null if the key is absent. */
  getItem(key: Bytes, options?: RequestOptions): Promise<Item | null>;

  /** Sets a key. */
  put(key: Bytes, value: Bytes, options?: PutOptions & RequestOptions): Promise<void>;

  /** Removes a key; false if there was nothing to remove. */
  delete(key: Bytes, options?: RequestOptions): Promise<boolean>;

  /**
   * Removes the keys that begin with a prefix, which must not be empty. It resolves to how many this call removed.
   *
   * Every key that exists throughout the call is removed, with its watch event. The deletion is not atomic, and a key
   * that is written meanwhile may stay. After an UnknownOutcomeError only some keys may be removed; call it again to
   * remove the rest.
   */
  deletePrefix(prefix: Bytes, options?: RequestOptions): Promise<number>;

  /** Like deletePrefix, for the keys that are at least `from`, and below `to`. Neither may be empty. */
  deleteRange(from: Bytes, to: Bytes, options?: RequestOptions): Promise<number>;

  /**
   * Sets a key if it holds what is expected; false if it does not.
   *
   * @param expected a value; or a number, the version that getItem has told; or null if the key must be absent
   */
  compareAndSet(key: Bytes, expected: Bytes | number | null, value: Bytes, options?: RequestOptions): Promise<boolean>;

  /** Runs a transaction, atomically and at most once. It fails if it spans groups but may not. */
  transact(transaction: Transaction, options?: RequestOptions): Promise<TransactionResult>;

  /**
   * Adds to the decimal number of 64 bits in a key, and returns the sum. An absent key counts as 0. Give a bigint if
   * the sum can reach 2^53. With a number, such a sum is applied, and an UnknownOutcomeError `INEXACT` names it.
   *
   * @param delta Default: 1.
   */
  increment(key: Bytes, delta?: number, options?: RequestOptions): Promise<number>;
  increment(key: Bytes, delta: bigint, options?: RequestOptions): Promise<bigint>;

  /** Adds bytes at the end of a value, and returns its length in bytes. An absent key counts as empty. */
  append(key: Bytes, value: Bytes, options?: RequestOptions): Promise<number>;

  /** Sets a key, and returns the value that it had; null if it was absent. */
  getAndSet(key: Bytes, value: string, options?: RequestOptions): Promise<string | null>;
  getAndSet(key: Bytes, value: Uint8Array, options?: RequestOptions): Promise<Buffer | null>;

  /** Removes a key if it has this value or, for a number, this version; false if it has not. */
  compareAndDelete(key: Bytes, expected: Bytes | number, options?: RequestOptions): Promise<boolean>;

  /** Lets a key expire after 1 ms to 100 years from now; false if it is absent. */
  expire(key: Bytes, timeToLiveMillis: number, options?: RequestOptions): Promise<boolean>;

  /** Lets a key never expire; false if it is absent. */
  persist(key: Bytes, options?: RequestOptions): Promise<boolean>;

  /** How many milliseconds a key still lives: Infinity if it does not expire, null if it is absent. */
  timeToLive(key: Bytes, options?: RequestOptions): Promise<number | null>;

  /**
   * Begins a lease, and renews it until it is closed. Its name is a key. An earlier lease with this name cannot be
   * renewed any more.
   *
   * @param timeToLiveMillis how long its keys outlive the last renewal: 100 ms to a day
   */
  lease(name: Bytes, timeToLiveMillis: number, options?: RequestOptions): Promise<Lease>;

  /**
   * Waits for a lock as long as it takes. Clients get it in the order of their requests. Its name is a key that nothing
   * else uses. After an error the caller does not hold the lock.
   */
  lock(name: Bytes, options?: LockOptions): Promise<Lock>;

  /** Like lock, but null if earlier clients hold it for longer than the patience. */
  tryLock(name: Bytes, options?: TryLockOptions): Promise<Lock | null>;

  /**
   * The keys of a scan in all groups, in one order. It reads pages as it needs them. Each page is linearizable, but the
   * whole is no snapshot: it has each key at most once, and every key that exists for the whole time.
   *
   * @param scan or only a prefix. Default: all keys.
   */
  scan(scan?: Scan | Bytes, options?: RequestOptions): AsyncGenerator<KeyValue, void>;

  /** Like scan, but only the keys, as text. For keys that are not UTF-8, scan with keysOnly. */
  keys(scan?: Scan | Bytes, options?: RequestOptions): AsyncGenerator<string, void>;

  /**
   * The keys of a scan in all groups, as they were at one moment during this call. It reads the whole range into
   * memory, even with a limit. A key that expires during the call may be included. It is rejected with FailedError if
   * writers outpace it, or while the cluster is held at level 4.
   */
  scanAtomic(scan?: Scan | Bytes, options?: RequestOptions): Promise<KeyValue[]>;

  /** The groups that may have keys of a scan, for scanPage. */
  groups(scan?: Scan | Bytes, options?: RequestOptions): Promise<number[]>;

  /** The first keys of a scan in one group, as they all were at one moment. */
  scanPage(group: number, scan?: Scan | Bytes, options?: RequestOptions): Promise<Page>;

  /**
   * Begins a watch, and resolves when all its groups have taken it. A watch from now sees every write that begins after
   * that, and none that was acknowledged before this call. So to follow keys, watch first and then read them.
   *
   * It is rejected with HistoryGoneError if `after` is too old. The signal also ends the watch after it has begun.
   *
   * @param request or only a key
   */
  watch(request: WatchRequest | Bytes, options?: RequestOptions): Promise<Watch>;

  /** What a node knows of itself and the cluster. */
  describe(options?: NodeOptions): Promise<ClusterDescription>;

  /** What a node counted since it was started. */
  metrics(options?: NodeOptions): Promise<NodeMetrics>;

  /** Resolves when a node has answered. */
  ping(options?: NodeOptions): Promise<void>;

  /**
   * Ends pending requests and watches, and closes the connections. Close leases and locks first: otherwise they last
   * until their time to live is over. Without `close`, only pending requests and open watches, leases and locks keep
   * the process alive.
   */
  close(): void;
  [Symbol.asyncDispose](): Promise<void>;
}

export interface PutOptions {
  /** The key expires after this time: 1 ms to 100 years. Default: it does not expire. */
  timeToLiveMillis?: number;
}

/** A value with its key's history. */
export interface Item {
  readonly value: Buffer;
  /** The value, read as UTF-8. */
  readonly text: string;
  /** Each write of the key gives it a higher one. */
  readonly version: number;
  /** The version of the write that created the key. */
  readonly created: number;
}

/**
 * Comparisons, operations for the case that all of them hold, and after `otherwise` operations for the other case.
 * Write the three parts in this order, with at most 64 clauses. Each operation sees what earlier ones did. All keys
 * must be in one group, unless the cluster allows cross-partition transactions: give them the same part in braces.
 * A transaction can be sent many times.
 */
export class Transaction {
  ifAbsent(key: Bytes): this;
  ifPresent(key: Bytes): this;
  ifValue(key: Bytes, value: Bytes): this;
  ifVersion(key: Bytes, version: number): this;
  /** A guard: the whole transaction fails with FencedError, unless this token holds the lock. */
  whileHolding(lock: Bytes, token: number): this;
  /** A guard: the whole transaction fails with FencedError, unless this lease lives. The id 0 means any lease. */
  inLease(name: Bytes, id: number): this;

  /** The result has the value and its history. */
  get(key: Bytes): this;
  /** The result has the new version. */
  put(key: Bytes, value: Bytes, options?: PutOptions): this;
  delete(key: Bytes): this;
  /** The number of the result is the sum. If there is none, the whole transaction fails. Default: 1. */
  increment(key: Bytes, delta?: number | bigint): this;
  /** The number of the result is the new length. */
  append(key: Bytes, value: Bytes): this;
  expire(key: Bytes, timeToLiveMillis: number): this;
  persist(key: Bytes): this;
  /** The number of the result is the milliseconds that are left, or -1 if the key does not expire. */
  timeToLive(key: Bytes): this;

  /** Sets a key that belongs to the lease of inLease. */
  putLeased(key: Bytes, value: Bytes): this;
  /** Begins a lease. The version of the result is its id. Like renew and revoke, it must be the only operation. */
  grant(name: Bytes, timeToLiveMillis: number): this;
  /** Lets a lease live for this time from now. */
  renew(name: Bytes, timeToLiveMillis: number): this;
  /** Removes all keys of a lease. */
  revoke(name: Bytes): this;

  /**
   * Joins the queue of a lock, and does not wait. The version of the result is the ticket's token. Its number is 0 if
   * the ticket holds the lock, and else the milliseconds until all earlier tickets expire.
   */
  takeTicket(name: Bytes, timeToLiveMillis: number): this;
  /** Lets a ticket live for its whole time again. The result is that of takeTicket, if found. */
  renewTicket(name: Bytes, token: number): this;
  /** Removes a ticket, whether it holds or waits. */
  dropTicket(name: Bytes, token: number): this;

  /** The operations that follow run if a comparison does not hold. */
  otherwise(): this;
  /** A copy that begins with the guard whileHolding. */
  fenced(lock: Bytes, token: number): Transaction;
}

export interface TransactionResult {
  /** True if all comparisons held; false if the operations after `otherwise` ran. */
  readonly succeeded: boolean;
  /** One for each operation that ran, in order. */
  readonly results: OperationResult[];
}

/** Numbers that an operation does not have are 0. */
export interface OperationResult {
  /** False if the operation needs its key, and that was absent. */
  readonly found: boolean;
  /** All values that one transaction sets in a group get the same version. */
  readonly version: number;
  readonly created: number;
  /** A sum, a length or a time to live. It is rounded beyond 2^53. */
  readonly number: number;
  /** The same number, always exact. */
  readonly bigint: bigint;
  /** Of a get that found its key; else null. */
  readonly value: Buffer | null;
  readonly text: string | null;
}

/** Which keys to read. Keys are ordered as unsigned bytes. A prefix or bound has at most 4,096 bytes. */
export interface Scan {
  /** Only keys that begin with it. */
  prefix?: Bytes;
  /** Only keys that are at least this one, in both directions. */
  from?: Bytes;
  /** Only keys below this one, in both directions. */
  to?: Bytes;
  /** The highest key comes first. Default: false. */
  backwards?: boolean;
  /** Values are empty, and versions 0. Default: false. */
  keysOnly?: boolean;
  /** At most so many keys, from 1. Default: no limit. */
  limit?: number;
}

export interface KeyValue extends Item {
  readonly key: Buffer;
  /** The key, read as UTF-8. */
  readonly keyText: string;
}

export interface Page {
  /** At most 512. There may be fewer than the limit, even none, although more keys follow. */
  readonly items: KeyValue[];
  /** The page shows the state after this entry of the group's log. A watch can begin after it. */
  readonly index: number;
  /** The scan for the next page; null if this page is the last. */
  readonly next: Scan | null;
}

/** What to watch, and from when. A prefix has 0 to 4,096 bytes, and is watched in all groups. */
export type WatchRequest = ({ key: Bytes; prefix?: undefined } | { prefix: Bytes; key?: undefined }) & {
  /**
   * The position of an earlier watch of the same keys. Or a version, for a key or for a prefix with a part in braces.
   * Default: from now.
   */
  after?: string | number;
  /** Each event also has the value that the key had before. Default: false. */
  withPrevious?: boolean;
  /** How many bytes a node may send ahead of the reader, for each group: 64 to 16 MiB. Default: 256 KiB. */
  windowBytes?: number;
};

/**
 * The changes of a key or prefix. Each comes once, and those of one group come in the order of their versions. After a
 * lost connection the watch goes on at another node. While no node can serve it, no events come.
 *
 * `for await` reads until the watch or its client is closed, and throws like `next`. Leaving the loop closes the watch.
 */
export interface Watch extends AsyncIterable<WatchEvent> {
  /**
   * The next event, or null if none came in time. Default: no timeout. It is rejected with HistoryGoneError after all
   * events before a gap, and with FailedError if the watch is closed or aborted. Also with the code NO_LEADER, if it
   * has waited for twice the client's timeout and `isCutOff`; then the watch goes on.
   */
  next(options?: { timeoutMillis?: number }): Promise<WatchEvent | null>;

  /** Whether the leader of a watched group has not answered within the client's timeout. Then no events come. */
  readonly isCutOff: boolean;

  /** Behind the last event that was read, also after close. Save it, and give it to a new watch as `after`. */
  readonly position: string;

  /** Ends the watch without waiting. Closing again does nothing. */
  close(): void;
  [Symbol.asyncDispose](): Promise<void>;
}

export interface WatchEvent {
  readonly kind: 'put' | 'deleted' | 'expired';
  /** Each group counts its own versions. */
  readonly group: number;
  /** All changes of one transaction in a group have the same. */
  readonly version: number;
  readonly key: Buffer;
  readonly keyText: string;
  /** The new value; empty unless the kind is 'put'. */
  readonly value: Buffer;
  readonly text: string;
  /** 0 if the key was absent, or without withPrevious. */
  readonly previousVersion: number;
  /** The value before; null if previousVersion is 0. */
  readonly previous: Buffer | null;
  readonly previousText: string | null;
}

/** What a lease and a lock have in common: the client renews them after each third of their time to live. */
export interface Renewed {
  readonly name: Bytes;

  /** Resolves when it has ended without close, or may have because no renewal was confirmed in time. */
  lost(): Promise<void>;

  /** Is aborted at the same moment. Give it to work that must stop then. */
  readonly signal: AbortSignal;

  /** Ends it. This is never rejected: if the cluster does not answer, the client goes on trying in the background. */
  close(): Promise<void>;
  [Symbol.asyncDispose](): Promise<void>;
}

/**
 * Keys that disappear when the lease is closed or not renewed: at most 1,024. Those outside the name's group vanish
 * shortly after the others.
 */
export interface Lease extends Renewed {
  /** A later lease with the same name has a higher id. */
  readonly id: number;

  /** Sets a key that ends with this lease. It is rejected with FencedError if the lease has ended. */
  put(key: Bytes, value: Bytes, options?: RequestOptions): Promise<void>;

  /** Begins a transaction that runs only while this lease lives, and may use putLeased. */
  transaction(): Transaction;
}

export interface LockOptions {
  /** How long the lock outlives the last renewal: 100 ms to a day. Default: 10000. */
  timeToLiveMillis?: number;
  /** Ends the wait with the code ABORTED, after the client has left the queue. It does not end a lock that is held. */
  signal?: AbortSignal;
}

export interface TryLockOptions extends LockOptions {
  /** How long to wait for earlier clients. A cluster that does not answer can add two timeouts. Default: 0. */
  patienceMillis?: number;
}

/**
 * A lock that this client holds. It is not reentrant. A process can stand still for longer than the time to live, and
 * then another one gets the lock. So write through `fenced`: the server refuses these writes when the lock is lost.
 */
export interface Lock extends Renewed {
  /** The fencing token: it is higher than that of each earlier holder. */
  readonly token: number;

  /** A client whose writes are applied only while this lock is held. */
  fenced(): ApexClient;
}

export interface NodeMetrics {
  readonly gets: number;
  /** All writes. */
  readonly puts: number;
  readonly p99GetMicros: number;
  readonly p99PutMicros: number;
}

/** What one node knows. docs/reference/wire-protocol.md describes each field. Only a later server says 'other'. */
export interface ClusterDescription {
  /** The cluster's id, as 32 hex digits. */
  readonly cluster: string;
  readonly node: number;
  readonly state: 'recovering' | 'serving' | 'stopping' | 'other';
  readonly durability: 'durable' | 'strict' | 'unsafe' | 'other';
  readonly bootCounter: number;
  readonly upNanos: number;
  readonly logBytes: number;
  readonly logBudgetBytes: number;
  readonly snapshotBytes: number;
  /** Tells clusters with one id apart, in hex. Empty if the cluster has none; null if the node does not know it yet. */
  readonly incarnation: string | null;
  readonly metrics: NodeMetrics;
  readonly diskMode: string;
  /** The group of each partition. */
  readonly placement: number[];
  readonly members: { node: number; address: string }[];
  readonly groups: GroupStatus[];
}

/** The node's replica of one group. */
export interface GroupStatus {
  readonly group: number;
  /** The node that it follows; 0 if it knows none. */
  readonly leader: number;
  readonly role: 'follower' | 'pre-candidate' | 'candidate' | 'leader' | 'learner' | 'no-replica' | 'other';
  readonly term: number;
  readonly commit: number;
  readonly applied: number;
  readonly lastIndex: number;
  readonly stalled: boolean;
  readonly refusing: boolean;
  readonly inDoubt: boolean;
}

/** A request failed, or its outcome is unknown. */
export class ApexError extends Error {
  /** The first word of the message, such as TIMEOUT, BUSY, ABORTED or CLOSED. */
  readonly code: string;
}

/** The request was not applied, and never will be. */
export class FailedError extends ApexError {}

/** A write was not applied, because its lock or lease has ended. Do not send it again: somebody may have taken over. */
export class FencedError extends FailedError {}

/** The write may have been applied, or may still be. Read the key before you write it again. */
export class UnknownOutcomeError extends ApexError {}

/** No node has the changes that a watch needs. Begin a new watch, and then read the keys again. */
export class HistoryGoneError extends ApexError {
  /** The group whose changes are missing. */
  readonly group: number;
  /** The version after which that group still had a history. */
  readonly floor: number;
}
