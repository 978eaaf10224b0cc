/** Sends invalid requests, and checks the errors that nodes return. */
package io.apexkv.sim.feature.validation;
