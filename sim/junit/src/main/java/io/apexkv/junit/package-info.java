/**
 * Tests of applications against ApexKV's own simulator. The real server and the real client run in
 * the test's process, without ports, containers or waiting.
 *
 * <ul>
 *   <li>{@link io.apexkv.junit.ApexTest}: a test method that gets a client and a cluster.
 *   <li>{@link io.apexkv.junit.SimulatedCluster}: faults that happen when the test says so. It also
 *       works without JUnit.
 *   <li>{@link io.apexkv.junit.Faults}: faults that happen by themselves, differently for each
 *       seed.
 *   <li>{@link io.apexkv.junit.Task}: blocking code that runs beside the test, in a seeded order.
 * </ul>
 */
package io.apexkv.junit;
