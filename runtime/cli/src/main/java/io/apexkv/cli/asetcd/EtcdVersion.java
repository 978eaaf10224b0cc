package io.apexkv.cli.asetcd;

import io.apexkv.console.command.Version;
import io.apexkv.etcd.service.EtcdServices;
import picocli.CommandLine.IVersionProvider;

/** {@code --version}: ApexKV's line, and then the line that scripts for etcd search for. */
final class EtcdVersion implements IVersionProvider {
  @Override
  public String[] getVersion() {
    return new String[] {new Version().getVersion()[0], "etcd Version: " + EtcdServices.VERSION};
  }
}
