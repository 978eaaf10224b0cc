package io.apexkv.client;

import io.apexkv.client.core.Completion;

/** A completion that the {@link Watchdog} may call: on any thread, and again after an error. */
@FunctionalInterface
interface RepeatableCompletion extends Completion {}
