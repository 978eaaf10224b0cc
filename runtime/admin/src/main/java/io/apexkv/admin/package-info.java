/**
 * Administrative connections to nodes, for the command line, the HTTP port and the etcd endpoint.
 * {@link io.apexkv.admin.NodeDialer} holds the credentials.
 */
package io.apexkv.admin;
