package io.apexkv.rules.offending.layers.etcd;

import io.apexkv.rules.offending.layers.cli.Main;

/** An offender. */
public record EtcdKnowsCli(Main ref) {}
