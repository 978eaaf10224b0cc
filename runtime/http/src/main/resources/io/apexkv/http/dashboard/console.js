// Reads, lists and writes keys, through /v1/kv.
import { byId, bytes, count, duration, element } from "./text.js";

const KEPT_ANSWERS = 50;
const LISTED_KEYS = 100;
const SHOWN_BYTES = 2000;
const PATIENCE_MILLIS = 20000;

/** As text if it is UTF-8, else in hexadecimal. */
function shown(value) {
  const start = value.subarray(0, SHOWN_BYTES);
  const cut = start.length < value.length;
  const rest = cut ? ` … (${bytes(value.length)})` : "";
  try {
    return new TextDecoder("utf-8", { fatal: true }).decode(start, { stream: cut }) + rest;
  } catch {
    return `0x${[...start].map((byte) => byte.toString(16).padStart(2, "0")).join("")}${rest}`;
  }
}

async function refusal(answer) {
  return { tone: answer.status === 404 ? "quiet" : "bad", text: (await answer.json()).message };
}

async function list(prefix) {
  const answer = await fetch(`v1/kv?keys&limit=${LISTED_KEYS}&prefix=${encodeURIComponent(prefix)}`, {
    signal: AbortSignal.timeout(PATIENCE_MILLIS),
  });
  if (!answer.ok) return refusal(answer);
  const { items, next } = await answer.json();
  const keys = items.map(({ key, keyBase64 }) => key ?? shown(Uint8Array.from(atob(keyBase64), (each) => each.charCodeAt(0))));
  const note = `${next ? "the first " : ""}${count(keys.length, "key")}`;
  return keys.length > 0 ? { tone: "", text: keys.join("\n"), note } : { tone: "quiet", text: "No key begins so." };
}

async function ask(method, key, value) {
  if (method === "LIST") return list(key);
  if (key === "." || key === "..") {
    return { tone: "bad", text: "A browser can't put this key into a path. Use ./apex cli." };
  }
  const answer = await fetch(`v1/kv/${encodeURIComponent(key)}`, {
    method,
    body: method === "PUT" ? value : undefined,
    signal: AbortSignal.timeout(PATIENCE_MILLIS),
  });
  if (!answer.ok) return refusal(answer);
  if (method !== "GET") return { tone: "good", text: "OK" };
  const text = shown(new Uint8Array(await answer.arrayBuffer()));
  return { tone: "", text, note: `version ${answer.headers.get("ETag").replaceAll('"', "")}` };
}

async function submit(event) {
  event.preventDefault();
  const method = event.submitter.value;
  const key = byId("key").value;
  const line = element("li", "", element("span", "accent", `${method} ${key}`), element("span", "quiet", "…"));
  byId("answers").prepend(line);
  byId("answers").children[KEPT_ANSWERS]?.remove();
  const began = performance.now();
  const lost = { tone: "bad", text: ["GET", "LIST"].includes(method) ? "No answer." : "No answer. The write may have been applied." };
  const { tone, text, note } = await ask(method, key, byId("value").value).catch(() => lost);
  const took = duration((performance.now() - began) / 1000);
  line.lastChild.replaceWith(element("span", tone, text), element("span", "quiet", note ?? took));
}

export function startConsole() {
  byId("console").addEventListener("submit", submit);
  byId("value").addEventListener("keydown", (event) => {
    if (event.key === "Enter" && !event.isComposing) {
      event.preventDefault();
      byId("put").click();
    }
  });
}

/** The node enforces this too. */
export function allowWrites(admin) {
  for (const id of ["value", "put", "delete"]) byId(id).disabled = !admin;
  byId("mode").textContent = admin ? "reads and writes" : "read-only; to write, start the node with --admin";
}
