package io.apexkv.server.protocol.redis;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.Clauses;
import io.apexkv.kernel.wire.FeatureGate;
import io.apexkv.server.protocol.redis.MultiQueue.Queued;
import java.util.List;

/** Decides how a command of Redis runs. */
final class RedisCommands {

  private RedisCommands() {}

  /**
   * Sends a command's request, if one request is all that it will ever need. Such commands need not
   * wait for earlier answers.
   *
   * @return false if the command has to {@link #begin} in its turn; also if it is invalid
   */
  static boolean request(RedisWords words, Conversation talk) {
    try {
      RedisCommand command = allowed(words, talk);
      if (!command.isAboutKeys()
          || command.isScript()
          || (command.isDeletion() && talk.isInQuorumKeyspace())
          || command == RedisCommand.MGET
          || ValueCommands.has(command)
          || words.count() > 1 + 2 * Clauses.MOST) {
        return false;
      }
      RedisPort port = talk.port;
      port.plan.beginAlone();
      ReplyForm form = port.keyCommands.add(command, words);
      // A value may outgrow its request, which only an errand can repeat, or a flag prevent.
      boolean copiesValue = port.plan.copiesValue();
      if (!port.plan.isOneRequest()
          || (copiesValue && !(talk.isPipelining && port.has(FeatureGate.PIPELINES)))
          || (talk.isInQuorumKeyspace() && port.plan.count() > 1)) {
        return false;
      }
      port.plan.build(port.frame);
      if (form != ReplyForm.VALUE && !(form == ReplyForm.LENGTH && talk.isInQuorumKeyspace())) {
        port.frame.omitValue();
      }
      talk.pipeline(form, copiesValue);
      return true;
    } catch (RedisError invalid) {
      return false;
    }
  }

  /** The command of these words, if the connection's user and keyspace have it. */
  static RedisCommand allowed(RedisWords words, Conversation talk) {
    RedisCommand command = RedisCommand.of(words);
    RedisAuthorizer.require(command, words, talk);
    KeyspaceCommands.require(command, words, talk);
    if (command.isScript()) {
      KnownScript.require(command, words);
    }
    return command;
  }

  /**
   * Begins a command, when all earlier ones are answered.
   *
   * @return null if its reply is written
   * @throws RedisError with its reply
   */
  static @Nullable Errand begin(RedisWords words, Conversation talk) {
    if (!talk.multi.isOpen() && CounterErrand.isFor(RedisCommand.of(words), words)) {
      return CounterErrand.begin(talk, () -> aboutKeys(allowed(words, talk), words, talk));
    }
    RedisCommand command = talk.multi.isOpen() ? queue(words, talk) : allowed(words, talk);
    if (command == null) {
      return null;
    }
    if (command == RedisCommand.SELECT) {
      return SelectErrand.begin(words, talk, /* isText= */ false);
    }
    if (command == RedisCommand.HELLO) {
      return RedisLogin.hello(words, talk);
    }
    return switch (command.family) {
      case READ, WRITE -> aboutKeys(command, words, talk);
      case WALK -> walk(command, words, talk);
      case CONTROL -> control(command, words, talk);
      case LOCAL -> {
        LocalCommands.run(command, words, talk);
        yield null;
      }
    };
  }

  /** Queues a command after MULTI and returns null, unless the command runs at once. */
  private static @Nullable RedisCommand queue(RedisWords words, Conversation talk) {
    try {
      RedisCommand command = allowed(words, talk);
      if (command.family == RedisCommand.Family.CONTROL) {
        return command;
      }
      talk.multi.add(command, words);
      talk.port.out.status("QUEUED");
      return null;
    } catch (RedisError refused) {
      talk.multi.spoil();
      throw refused;
    }
  }

  private static Errand aboutKeys(RedisCommand command, RedisWords words, Conversation talk) {
    Queued queued = new Queued(command, talk.keep(words));
    if (talk.isInQuorumKeyspace() && command.maySplit()) {
      return new KeyByKey(talk, command, queued.words());
    }
    Errand batch = CommandBatch.begin(talk, List.of(queued), /* isExec= */ false);
    return batch != null
        ? batch
        : RedisTransaction.of(
            talk, List.of(queued), /* isExec= */ false, new SpeculativeReads.Known());
  }

  private static Errand walk(RedisCommand command, RedisWords words, Conversation talk) {
    return switch (command) {
      case SCAN -> KeyListing.scan(talk, words);
      case KEYS -> KeyListing.keys(talk, words);
      case DBSIZE -> new KeyCounting(talk);
      default -> new KeyFlushing(talk, words);
    };
  }

  private static @Nullable Errand control(
      RedisCommand command, RedisWords words, Conversation talk) {
    MultiQueue multi = talk.multi;
    switch (command) {
      case WATCH -> {
        require(!multi.isOpen(), "WATCH inside MULTI is not allowed");
        return new WatchErrand(talk, words);
      }
      case AUTH -> {
        require(!multi.isOpen(), "AUTH inside MULTI is not allowed");
        return RedisLogin.auth(words, talk, talk.port.out::ok);
      }
      case EXEC -> {
        require(multi.isOpen(), "EXEC without MULTI");
        return exec(talk);
      }
      case MULTI -> {
        require(!multi.isOpen(), "MULTI calls can not be nested");
        multi.open();
      }
      case DISCARD -> {
        require(multi.isOpen(), "DISCARD without MULTI");
        multi.discard();
      }
      case RESET -> {
        talk.reset();
        talk.sink().badge().logOut();
        talk.port.out.status("RESET");
        return null;
      }
      default -> talk.sink().end();
    }
    talk.port.out.ok();
    return null;
  }

  private static Errand exec(Conversation talk) {
    if (talk.multi.isSpoiled()) {
      talk.multi.discard();
      throw new RedisError("EXECABORT Transaction discarded because of previous errors.");
    }
    Errand batch = CommandBatch.begin(talk, talk.multi.commands(), /* isExec= */ true);
    return batch != null ? batch : RedisTransaction.exec(talk);
  }

  private static void require(boolean holds, String sentence) {
    if (!holds) {
      throw RedisError.failed(sentence);
    }
  }
}
