/** Checks that a request's cost follows the request, and that long work delays no other client. */
package io.apexkv.sim.feature.cost;
