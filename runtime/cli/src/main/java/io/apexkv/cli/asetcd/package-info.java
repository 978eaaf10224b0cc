/** {@code apex as-etcd}: translates etcd's configuration into a node with an endpoint. */
package io.apexkv.cli.asetcd;
