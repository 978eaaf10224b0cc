/**
 * A node's HTTP port: keys, health, metrics and the dashboard ({@code docs/reference/http.md}).
 *
 * <p>Nothing here runs on the event loop. Keys are read and written with the Java client, so HTTP
 * has the same guarantees as any other client.
 *
 * <pre>
 *   HttpFront         sets the bounds
 *   HttpListener      accepts connections, and closes the oldest one if there is no room
 *   HttpConnection    runs the requests of one: RequestReader reads each, HttpCall answers it
 *   BodyBuffer        holds a body while it waits for a slow client
 *   HttpRoutes        asks BrowserGuard, finds the endpoint, turns an HttpRefusal into JSON
 *     KeyEndpoint       /v1/kv/{key}, with QuorumKeys for ?keyspace=
 *     ListEndpoint      /v1/kv?prefix=, with FirstKeys to merge the groups
 *     WatchEndpoint     /v1/watch
 *     HealthEndpoint    /health/live; /health/ready, with ReadinessCheck
 *     ClusterSurvey     /v1/cluster, and the StatusReport for keyspaces and the dashboard
 *     KeyspacesEndpoint /v1/keyspaces
 *     MetricsPage       /metrics
 *     DashboardFiles    /, and DashboardState for what it shows
 * </pre>
 */
package io.apexkv.http;
