/**
 * etcd's cluster membership for endpoints inside nodes. The members are the servers of the cluster
 * map. A stored table adds what the map lacks: names, client URLs, and pending additions and
 * removals.
 */
package io.apexkv.etcd.member;
