// ioredis, with its default settings. The argument is the port.
import assert from "node:assert/strict";
import Redis from "ioredis";

const client = new Redis(Number(process.argv[2]), "127.0.0.1");
await client.del("{io}:n");
assert.equal(await client.set("{io}:a", "hello", "EX", 600), "OK");
assert.equal(await client.set("{io}:a", "other", "NX"), null);
assert.ok((await client.ttl("{io}:a")) > 0);
assert.deepEqual(await client.multi().incr("{io}:n").get("{io}:a").exec(), [[null, 1], [null, "hello"]]);
assert.deepEqual(await client.mget("{io}:n", "{io}:none"), ["1", null]);
const pages = await client.scanStream({ match: "{io}:*", count: 1 }).toArray();
assert.deepEqual(pages.flat().sort(), ["{io}:a", "{io}:n"]);
await client.quit();
console.log("ioredis");
