package io.apexkv.kernel.users;

import java.util.List;

/**
 * A user in the user table.
 *
 * @param id never reused, because sessions belong to it
 * @param roles the names of the user's roles
 */
public record UserRow(int id, String name, List<String> roles, List<Secret> secrets) {

  public UserRow {
    roles = List.copyOf(roles);
    secrets = List.copyOf(secrets);
  }

  public UserRow withRoles(List<String> others) {
    return new UserRow(id, name, others, secrets);
  }

  public UserRow withSecrets(List<Secret> others) {
    return new UserRow(id, name, roles, others);
  }

  boolean hasSecret(long secret) {
    for (Secret own : secrets) {
      if (own.id() == secret) {
        return true;
      }
    }
    return false;
  }
}
