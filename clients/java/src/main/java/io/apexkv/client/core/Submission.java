package io.apexkv.client.core;

/** A request, and who hears of its end. */
public record Submission(ClientRequest request, Completion completion) {}
