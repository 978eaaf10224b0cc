package io.apexkv.server.protocol;

import io.apexkv.kernel.wire.Clauses;
import java.util.ArrayList;
import java.util.List;

/** What a connection has watched, and what it has queued since MULTI. */
final class MultiQueue {

  /**
   * @param words a copy that nobody changes
   */
  record Queued(RedisCommand command, RedisWords words) {}

  /**
   * @param key has the key as its only word
   * @param version 0 if the key was absent
   */
  record Watched(RedisWords key, long version) {}

  private static final int WATCHED_BYTES = 48;

  private final HeldMemory.Account account;
  private final List<Queued> commands = new ArrayList<>();
  private final List<Watched> watched = new ArrayList<>();
  private long heldBytes;
  private boolean isOpen;

  /** A command was refused after MULTI, or a WATCH has failed. EXEC must not run. */
  private boolean isSpoiled;

  MultiQueue(HeldMemory.Account account) {
    this.account = account;
  }

  /** Whether MULTI has come, and neither EXEC nor DISCARD. */
  boolean isOpen() {
    return isOpen;
  }

  void open() {
    isOpen = true;
  }

  boolean isSpoiled() {
    return isSpoiled;
  }

  void setSpoiled(boolean spoiled) {
    isSpoiled = spoiled;
  }

  /**
   * Queues a command.
   *
   * @throws RedisError if no transaction can have it
   */
  void add(RedisCommand command, RedisWords words) {
    if (command.family == RedisCommand.Family.WALK) {
      throw RedisError.failed("Command not allowed inside a transaction");
    }
    if (command == RedisCommand.SELECT && !SelectErrand.isOfDefault(words)) {
      throw KeyspaceCommands.refusal("transactions");
    }
    if (commands.size() == Clauses.MOST) {
      throw ClausePlan.tooMany();
    }
    if (!isSpoiled) {
      hold(words.copyBytes());
      commands.add(new Queued(command, words.copy()));
    }
  }

  /**
   * Notes the version of a key, unless it is watched already.
   *
   * @throws RedisError if too many are watched
   */
  void watch(RedisWords words, int key, long version) {
    for (Watched earlier : watched) {
      if (words.isSame(key, earlier.key(), 0)) {
        return;
      }
    }
    if (watched.size() == Clauses.MOST) {
      throw ClausePlan.tooMany();
    }
    RedisWords one = new RedisWords();
    one.begin(words.buffer());
    one.add(words.offset(key), words.length(key));
    hold(WATCHED_BYTES + one.copyBytes());
    watched.add(new Watched(one.copy(), version));
  }

  private void hold(int bytes) {
    account.take(bytes);
    heldBytes += bytes;
  }

  List<Queued> commands() {
    return List.copyOf(commands);
  }

  List<Watched> watched() {
    return List.copyOf(watched);
  }

  /** Forgets everything. */
  void discard() {
    account.give(handOver());
  }

  /** Forgets everything, and returns the bytes that the account still counts for it. */
  long handOver() {
    long bytes = heldBytes;
    heldBytes = 0;
    commands.clear();
    watched.clear();
    isOpen = false;
    isSpoiled = false;
    return bytes;
  }
}
