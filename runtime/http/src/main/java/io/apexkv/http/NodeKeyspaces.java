package io.apexkv.http;

import io.apexkv.kernel.map.Keyspace;
import io.apexkv.kernel.map.KeyspaceReport;
import java.util.List;

/**
 * What one node says about quorum keyspaces.
 *
 * @param keyspaces those in its map
 */
record NodeKeyspaces(int node, List<Keyspace> keyspaces, KeyspaceReport report) {}
