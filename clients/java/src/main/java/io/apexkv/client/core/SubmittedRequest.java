package io.apexkv.client.core;

/** A request, and who hears of its end. */
public record SubmittedRequest(ClientRequest request, Completion completion) {}
