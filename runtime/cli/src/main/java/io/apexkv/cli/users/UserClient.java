package io.apexkv.cli.users;

import io.apexkv.admin.AdminClient;
import io.apexkv.admin.ClusterClient;
import io.apexkv.admin.NodeConnection;
import io.apexkv.admin.NodeConnection.AnswerFrame;
import io.apexkv.admin.WithheldServers;
import io.apexkv.admin.health.ClusterView;
import io.apexkv.client.core.ClusterDescription;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.shell.Deadline;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.users.UserCodec;
import io.apexkv.kernel.users.UserReport;
import io.apexkv.kernel.users.UserTable;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ErrorWord;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Reads and changes the users of a cluster. */
public final class UserClient {

  private static final Duration READ_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration CHANGE_TIMEOUT = Duration.ofSeconds(15);
  private static final Duration CONFIRM_TIMEOUT = Duration.ofSeconds(5);
  private static final String TIMEOUT_REMEDY =
      "Check the nodes with 'apex status', and the users with 'apex user list'.";

  /** One node's user table, or the error from fetching it. */
  private record NodeResponse(@Nullable UserReport report, String error) {
    boolean isRefusal() {
      return ErrorWord.of(error) == ErrorWord.REFUSED;
    }
  }

  /** The servers that must confirm a change. Withheld servers are never contacted. */
  private record Servers(
      List<ClusterDescription.Member> described, List<ClusterDescription.Member> withheld) {}

  private final List<ClusterDescription.Member> members;
  private final ClusterClient cluster;

  /**
   * @param answering nodes of one cluster, at least 1
   */
  public UserClient(List<String> answering) {
    cluster = ClusterClient.ofIncarnation(answering);
    ClusterDescription description = describe();
    cluster.useMembers(description);
    members = description.members();
  }

  private ClusterDescription describe() {
    var retries = cluster.retries(CHANGE_TIMEOUT, "no node answers any more.", "Try again.");
    while (true) {
      try (cluster) {
        return cluster.describe();
      } catch (IOException failed) {
        retries.accept(failed.getMessage());
      }
    }
  }

  private Servers listServers() {
    var retries = cluster.retries(CHANGE_TIMEOUT, timedOut("change"), TIMEOUT_REMEDY);
    while (true) {
      try (cluster) {
        ClusterDescription description = cluster.describe();
        return new Servers(
            description.members(), WithheldServers.of(description, cluster.connection()));
      } catch (IOException failed) {
        retries.accept(failed.getMessage());
      }
    }
  }

  /** The addresses of all servers. */
  List<String> servers() {
    return members.stream().map(ClusterDescription.Member::address).toList();
  }

  private NodeResponse ask(String address) {
    try {
      return new NodeResponse(cluster.callAt(address, READ_TIMEOUT, NodeConnection::users), "");
    } catch (IOException failed) {
      return new NodeResponse(null, String.valueOf(failed.getMessage()));
    }
  }

  /**
   * The latest user table on any server.
   *
   * @throws UserMistake if no server responds in time
   */
  public UserReport newest() {
    Deadline deadline = Deadline.after(CHANGE_TIMEOUT);
    while (true) {
      List<NodeResponse> answers = AdminClient.fanOut(cluster.addresses(), this::ask);
      Optional<UserReport> best =
          answers.stream()
              .flatMap(response -> Stream.ofNullable(response.report()))
              .max(
                  Comparator.comparingLong(UserReport::version)
                      .thenComparing(report -> !report.isKept()));
      if (best.isPresent()) {
        return best.get();
      }
      for (NodeResponse response : answers) {
        if (response.isRefusal()) {
          throw refusal(
              response.error(),
              "Log in as an admin: --token-file FILE, or --cluster-key FILE. For as-etcd, give"
                  + " --user root.");
        }
      }
      if (!deadline.pause(ClusterClient.RETRY_PAUSE)) {
        throw new UserMistake(
            ExitCodes.FAILED,
            timedOut("read") + " " + answers.getFirst().error() + ".",
            TIMEOUT_REMEDY);
      }
    }
  }

  private static String timedOut(String verb) {
    return "can't " + verb + " the users within " + CHANGE_TIMEOUT.toSeconds() + " s:";
  }

  private static UserMistake refusal(String message, String remedy) {
    return new UserMistake("the cluster refuses: " + ErrorWord.sentence(message) + ".", remedy);
  }

  /**
   * Applies a function to the latest user table with compare-and-swap, retrying on conflict.
   *
   * @return the servers that have not confirmed in time that they persisted the new table
   * @throws UserMistake if the cluster rejects the change, or on timeout
   */
  public List<ClusterDescription.Member> change(UnaryOperator<UserTable> change) {
    var retries = cluster.retries(CHANGE_TIMEOUT, timedOut("change"), TIMEOUT_REMEDY);
    Set<UserTable> sent = new HashSet<>();
    Servers servers = null;
    while (true) {
      UserReport last;
      try {
        last = newest();
      } catch (UserMistake failed) {
        throw sent.isEmpty() || failed.exitCode() == ExitCodes.FAILED
            ? failed
            : lockedOut("may be");
      }
      if (servers == null) {
        servers = listServers(); // before the change, which may revoke the caller's permissions
      }
      UserTable next = sent.contains(last.table()) ? last.table() : change.apply(last.table());
      if (next.equals(last.table()) && last.isKept()) {
        return lagging(servers, last.version());
      }
      sent.add(next);
      String error = send(UserCodec.encodeChange(last.version(), next));
      if (error.isEmpty()) {
        return lagging(servers, last.version() + 1);
      }
      retries.accept(error);
    }
  }

  /**
   * Stores a table, unless the cluster has one.
   *
   * @throws UserMistake if the cluster rejects it, or on timeout
   */
  public void storeFirst(UserTable first) {
    var retries = cluster.retries(CHANGE_TIMEOUT, timedOut("change"), TIMEOUT_REMEDY);
    while (newest().version() == 0) {
      String error = send(UserCodec.encodeChange(0, first));
      if (error.isEmpty()) {
        return;
      }
      retries.accept(error);
    }
  }

  /**
   * A node that has lost its users, or the restriction of the default user, admits only the cluster
   * key. This stores the table that it reports instead, so that all other nodes follow.
   */
  public void replaceLostTable() {
    if (newest().mayBeSubstitute()) {
      var _ = change(UnaryOperator.identity());
    }
  }

  /** Whether a node reports such a table now. False if the caller may not read the users. */
  public boolean seesLostTable() {
    return AdminClient.fanOut(cluster.addresses(), this::ask).stream()
        .flatMap(response -> Stream.ofNullable(response.report()))
        .anyMatch(UserReport::mayBeSubstitute);
  }

  /** False if the server does not answer. */
  static boolean requiresPeerTls(String server) {
    return AdminClient.of(server, ClusterView.PATIENCE)
        .tryInfo()
        .filter(info -> info.is("peer_tls", "required"))
        .isPresent();
  }

  /** Sends a change. Returns why it may not have taken effect; empty on success. */
  private String send(ByteBuffer change) {
    try (cluster) {
      AnswerFrame answer = cluster.connection().ask(ClientCommand.SET_USERS, change);
      ErrorWord word = answer.code() == ClientAnswer.ERROR ? ErrorWord.of(answer.message()) : null;
      if (word == ErrorWord.REFUSED || word == ErrorWord.TOO_LARGE) {
        throw refusal(answer.message(), "Nothing was changed.");
      }
      if (answer.code() == ClientAnswer.ERROR) {
        throw new IOException(answer.message());
      }
      return answer.code() == ClientAnswer.OK ? "" : "somebody else changes them too";
    } catch (IOException failed) {
      return String.valueOf(failed.getMessage());
    }
  }

  /** A node rejects the caller if the change revoked its permissions, but also if the node lags. */
  private List<ClusterDescription.Member> lagging(Servers servers, long version) {
    Deadline deadline = Deadline.after(CONFIRM_TIMEOUT);
    List<ClusterDescription.Member> lagging = servers.described();
    while (true) {
      List<ClusterDescription.Member> asked = lagging;
      List<NodeResponse> answers = AdminClient.fanOut(asked, member -> ask(member.address()));
      lagging =
          IntStream.range(0, asked.size())
              .filter(i -> !hasPersisted(answers.get(i).report(), version))
              .mapToObj(asked::get)
              .toList();
      boolean isOver = deadline.hasPassed();
      if (lagging.size() == servers.described().size()
          && answers.stream().anyMatch(NodeResponse::isRefusal)
          && (isOver || answers.stream().allMatch(response -> response.report() == null))) {
        throw lockedOut("is");
      }
      if (lagging.isEmpty() || isOver) {
        return Stream.concat(lagging.stream(), servers.withheld().stream()).toList();
      }
      LockSupport.parkNanos(ClusterClient.RETRY_PAUSE.toNanos());
    }
  }

  private static UserMistake lockedOut(String certainty) {
    return new UserMistake(
        AuthSubcommand.LAGS,
        "the change "
            + certainty
            + " made. It revokes your own permissions, so no node can confirm it.",
        "Log in as another admin, or with --cluster-key FILE, and run this again.");
  }

  private static boolean hasPersisted(@Nullable UserReport report, long version) {
    return report != null && report.isKept() && report.version() >= version;
  }
}
