/** Tests the commands that touch no key: node status, and closing a session. */
package io.apexkv.sim.feature.inspections;
