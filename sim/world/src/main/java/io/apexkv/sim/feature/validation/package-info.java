/** Gives nodes invalid requests, peer frames and files, and checks how they react. */
package io.apexkv.sim.feature.validation;
