/** Backups that are taken during a run, and restored into new worlds after it. */
package io.apexkv.sim.feature.restores;
