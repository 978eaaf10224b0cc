// node-redis, with its default settings. The argument is the port.
import assert from "node:assert/strict";
import { createClient } from "redis";

const client = await createClient({ url: `redis://127.0.0.1:${process.argv[2]}` }).connect();
await client.del("{node}:n");
assert.equal(await client.set("{node}:a", "hello", { EX: 600 }), "OK");
assert.equal(await client.set("{node}:a", "other", { NX: true }), null);
assert.ok((await client.ttl("{node}:a")) > 0);
assert.deepEqual(await client.multi().incr("{node}:n").get("{node}:a").exec(), [1, "hello"]);
assert.deepEqual(await client.mGet(["{node}:n", "{node}:none"]), ["1", null]);
const keys = [];
for await (const page of client.scanIterator({ MATCH: "{node}:*", COUNT: 1 })) keys.push(...page);
assert.deepEqual(keys.sort(), ["{node}:a", "{node}:n"]);
await client.close();
console.log("node-redis");
