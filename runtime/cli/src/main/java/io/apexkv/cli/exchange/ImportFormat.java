package io.apexkv.cli.exchange;

/** The tool that wrote a JSON file, which decides how keys and values are encoded. */
enum ImportFormat {
  /** Like {@link #APEXKV}, but {@link DumpDetector} looks for signs of another format. */
  AUTO,

  /** Text, except in fields whose names end with Base64. */
  APEXKV,

  /** {@code etcdctl get -w json} and etcd's gateway: keys and values are Base64. */
  ETCD,

  /** {@code consul kv export} and Consul's HTTP API: values are Base64. */
  CONSUL;

  /**
   * Rewrites a record to the fields of an export. A lease, a session, flags or a namespace remain
   * as unknown fields, so that they are not lost unnoticed.
   */
  void translate(JsonLineFields fields) {
    switch (this) {
      case AUTO, APEXKV -> {}
      case ETCD -> {
        fields.rename("key", "keyBase64");
        fields.rename("value", "valueBase64");
        fields.drop("create_revision", "mod_revision", "createRevision", "modRevision", "version");
        fields.dropIfDefault("lease");
      }
      case CONSUL -> {
        fields.rename("Key", "key");
        fields.rename("Value", "valueBase64");
        fields.rename("value", "valueBase64");
        fields.drop("CreateIndex", "ModifyIndex", "LockIndex");
        fields.dropIfDefault(
            "flags", "Flags", "Session", "namespace", "Namespace", "partition", "Partition");
      }
    }
  }

  /** Whether the tool writes an empty value as null, or not at all. */
  boolean omitsEmptyValues() {
    return this == ETCD || this == CONSUL;
  }
}
