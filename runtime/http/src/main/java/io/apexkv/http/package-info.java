/**
 * A node's HTTP port: keys, health, metrics and the dashboard ({@code docs/http.md}).
 *
 * <p>Nothing here runs on the event loop. Keys are read and written with the Java client, so HTTP
 * has the same guarantees as any other client.
 *
 * <pre>
 *   HttpFront         listens, and sets the bounds of the JDK's server
 *   AnswerWatchdog    closes the connection of a client that does not read
 *   HttpRoutes        asks BrowserGuard, finds the endpoint, turns an HttpRefusal into JSON
 *     KeyEndpoint       /v1/kv/{key}, with QuorumKeys for ?keyspace=
 *     ListEndpoint      /v1/kv?prefix=, with FirstKeys to merge the groups
 *     WatchEndpoint     /v1/watch
 *     HealthEndpoint    /health/live, /health/ready
 *     ClusterSurvey     /v1/cluster
 *     KeyspacesEndpoint /v1/keyspaces; it asks by NodeConnection, as the command line does
 *     MetricsPage       /metrics
 *     DashboardFiles    /, and DashboardState for what it shows
 * </pre>
 */
package io.apexkv.http;
