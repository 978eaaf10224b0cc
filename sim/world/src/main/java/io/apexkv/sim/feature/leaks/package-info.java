/** Checks that an idle node has released what it held for requests. */
package io.apexkv.sim.feature.leaks;
