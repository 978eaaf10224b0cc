package io.apexkv.etcd;

import io.apexkv.cli.MoreCommands;
import java.util.List;

/** Brings {@code apex etcd} to the command line. */
public final class EtcdCommands implements MoreCommands {

  @Override
  public List<Class<?>> commands() {
    return List.of(EtcdCommand.class);
  }
}
