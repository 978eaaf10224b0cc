package io.apexkv.client.core;

/** A request and its completion callback. */
public record SubmittedRequest(ClientRequest request, Completion completion) {}
