package io.apexkv.server.protocol.redis;

import io.apexkv.server.protocol.redis.KeyWatches.Watched;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** What a connection has watched, and what it has queued since MULTI. */
final class MultiQueue {

  /**
   * @param words a copy that nobody changes
   */
  record Queued(RedisCommand command, RedisWords words) {}

  /** Heap for a watched key, besides its bytes. */
  static final int WATCHED_BYTES = 512;

  private final HeldMemory.Account account;
  private final WatchFailureTracker failedWatch;
  private List<Queued> commands = new ArrayList<>();
  private Map<ByteBuffer, Watched> watched = new LinkedHashMap<>();
  private long heldBytes;
  private boolean isOpen;

  /** A command was refused after MULTI. EXEC must not run. */
  private boolean isSpoiled;

  MultiQueue(HeldMemory.Account account, WatchFailureTracker failedWatch) {
    this.account = account;
    this.failedWatch = failedWatch;
  }

  /** Whether MULTI has come, and neither EXEC nor DISCARD. */
  boolean isOpen() {
    return isOpen;
  }

  void open() {
    isOpen = true;
  }

  boolean isSpoiled() {
    return isSpoiled || failedWatch.hasFailed();
  }

  void spoil() {
    isSpoiled = true;
  }

  /**
   * Queues a command.
   *
   * @throws RedisError if no transaction can have it, or there is no room
   */
  void add(RedisCommand command, RedisWords words) {
    if (command.family == RedisCommand.Family.WALK) {
      throw RedisError.failed("Command not allowed inside a transaction");
    }
    if (command == RedisCommand.SELECT && !SelectErrand.isOfDefault(words)) {
      throw KeyspaceCommands.refusal("transactions");
    }
    if (!isSpoiled) {
      hold(words.copyBytes());
      commands.add(new Queued(command, words.copy()));
    }
  }

  boolean isWatched(RedisWords words, int key) {
    return watched.containsKey(words.slice(key));
  }

  /**
   * Notes keys, all or none.
   *
   * @throws RedisError if there is no room
   */
  void watch(List<Watched> keys) {
    hold(keys.stream().mapToLong(each -> WATCHED_BYTES + each.key().length(0)).sum());
    keys.forEach(each -> watched.putIfAbsent(each.key().slice(0), each));
  }

  private void hold(long bytes) {
    account.take(bytes);
    heldBytes += bytes;
  }

  /** Nobody changes the list after {@link #handOver}. */
  List<Queued> commands() {
    return commands;
  }

  List<Watched> watched() {
    return List.copyOf(watched.values());
  }

  /** Forgets everything. */
  void discard() {
    account.give(handOver());
  }

  /** Forgets everything, and returns the bytes that the account still counts for it. */
  long handOver() {
    long bytes = heldBytes;
    heldBytes = 0;
    commands = new ArrayList<>();
    watched = new LinkedHashMap<>();
    isOpen = false;
    isSpoiled = false;
    failedWatch.forget();
    return bytes;
  }
}
