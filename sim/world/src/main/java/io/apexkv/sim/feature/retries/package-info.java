/** Tests that sessions deduplicate the retries of all clients. */
package io.apexkv.sim.feature.retries;
