/** The command {@code apex etcd}, which runs an {@link io.apexkv.etcd.EtcdEndpoint}. */
package io.apexkv.cli.etcd;
