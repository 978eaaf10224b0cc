package io.apexkv.junit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Runs the cluster of an {@link ApexTest} at the latest feature level, like a new real cluster.
 * Recommended. Otherwise it stays at level 0: it has no history keyspaces, an election resets no
 * TTL, {@link Faults#ALL} pauses no client, and a failure is not shrunk.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
public @interface LatestLevel {}
