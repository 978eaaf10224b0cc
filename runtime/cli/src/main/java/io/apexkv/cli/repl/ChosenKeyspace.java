package io.apexkv.cli.repl;

import io.apexkv.admin.health.ClusterView;
import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.Outcome;
import io.apexkv.client.core.ReadFrom;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.KeyspaceSettings;
import io.apexkv.kernel.wire.ErrorWord;
import java.io.IOException;
import java.util.Objects;

/** The keyspace that statements are about. */
record ChosenKeyspace(String name) {

  static final ChosenKeyspace DEFAULT = new ChosenKeyspace(KeyspaceSettings.DEFAULT_NAME);

  /**
   * @throws IllegalArgumentException if no keyspace can have this name
   */
  ChosenKeyspace {
    if (!name.equals(KeyspaceSettings.DEFAULT_NAME)) {
      ClientRequest.checkKeyspace(name);
    }
  }

  boolean isDefault() {
    return equals(DEFAULT);
  }

  /** Fails if the cluster is known to have no such keyspace. */
  Outcome check(Interpreter.Target target) throws IOException {
    ClusterView view = isDefault() ? null : target.view();
    if (view == null
        || view.keyspaces().stream().anyMatch(one -> one.name().equals(name))
        || target.history(name).isPresent()) {
      return new Outcome.Done();
    }
    // A busy node may not have told its map in time. So its answer to a read decides.
    Outcome read = target.ask(ClientRequest.getIn(name, new byte[1]));
    return read instanceof Outcome.Failed failed && ErrorWord.REFUSED.matches(failed.message())
        ? new Outcome.Failed(failed.message() + ". Commands fail until the next USE")
        : new Outcome.Done();
  }

  /** The command of a statement, if this keyspace can't run it; else null. */
  @Nullable
  Verb unsupported(Statement statement) {
    if (isDefault()) {
      return null;
    }
    return switch (statement) {
      case Statement.Operation each -> isPlain(each) ? null : each.verb();
      case Statement.Transact each -> each.verb();
      case Statement.DeleteAll each -> each.verb();
      case Statement.Follow _ -> Verb.WATCH;
      default -> null;
    };
  }

  private static boolean isPlain(Statement.Operation operation) {
    Verb verb = operation.verb();
    return (verb == Verb.GET || verb == Verb.PUT || verb == Verb.DEL)
        && operation.request().readFrom() == ReadFrom.LEADER;
  }

  /** The answer to an {@link #unsupported} statement. */
  Outcome refusal() {
    return new Outcome.Failed(
        "UNSUPPORTED: quorum keyspace "
            + name
            + " has only plain GET, PUT and DEL, and scans. For the rest: USE default");
  }

  /** Asks for an operation that is supported. */
  Outcome ask(Statement.Operation operation, Interpreter.Target target) {
    ClientRequest request;
    try {
      request = isDefault() ? operation.request() : inQuorumKeyspace(operation);
    } catch (IllegalArgumentException longKey) {
      return new Outcome.Failed("TOO_LARGE: " + longKey.getMessage());
    }
    return target.ask(request);
  }

  private ClientRequest inQuorumKeyspace(Statement.Operation operation) {
    byte[] key = operation.key();
    return switch (operation.verb()) {
      case PUT -> ClientRequest.putIn(name, key, value(operation.request()));
      case DEL -> ClientRequest.deleteIn(name, key);
      default -> ClientRequest.getIn(name, key);
    };
  }

  private static byte[] value(ClientRequest put) {
    return Objects.requireNonNull(put.meaning()).clauses().getFirst().value();
  }
}
