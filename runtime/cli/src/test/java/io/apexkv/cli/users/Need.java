package io.apexkv.cli.users;

import java.util.List;

/** The least that a command needs, and who has it. It shares no code with the server's rules. */
enum Need {
  NOTHING("stranger", "nobody", "reader", "writer", "other", "monitor", "backup"),
  LOGIN("nobody", "reader", "writer", "other", "monitor", "backup"),
  ANY_RIGHT("reader", "writer", "other", "monitor", "backup"),
  SOME_KEYS("reader", "writer", "other", "backup"),
  /** The key {@code K} of a row is inside the grants of reader and writer, and then outside. */
  READ("reader", "writer", "backup"),
  WRITE("writer"),
  MONITOR("monitor", "backup"),
  BACKUP("backup"),
  ADMIN();

  /** The stranger does not log in. The other one may write everything in another keyspace. */
  static final List<String> USERS =
      List.of("stranger", "nobody", "reader", "writer", "other", "monitor", "backup", "admin");

  private final String users;

  Need(String... users) {
    this.users = " admin " + String.join(" ", users) + " ";
  }

  boolean isMetBy(String user, boolean isInside) {
    boolean isOfPrefix = user.equals("reader") || user.equals("writer");
    return users.contains(" " + user + " ")
        && (isInside || !isOfPrefix || (this != READ && this != WRITE));
  }
}
