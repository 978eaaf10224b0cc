/** The endpoint's own connections to its cluster, and what it knows of that cluster. */
package io.apexkv.etcd.link;
