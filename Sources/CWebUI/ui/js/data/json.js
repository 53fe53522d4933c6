// Parses answers: large ones in a worker, so that the page keeps responding.

import { serverUrl } from "./navigation.js";

const LARGE = 1_000_000;

/** @param {Response} response */
export async function readJson(response) {
  const bytes = await response.arrayBuffer();
  const parseHere = () => JSON.parse(new TextDecoder().decode(bytes));
  // A proxy's content security policy may forbid workers.
  return bytes.byteLength < LARGE ? parseHere() : parseInWorker(bytes).catch(parseHere);
}

/** @param {ArrayBuffer} bytes */
async function parseInWorker(bytes) {
  const worker = new Worker(`${serverUrl}js/data/json-worker.js`);
  /** @type {unknown[]} */
  const list = [];
  return new Promise((resolve, reject) => {
    worker.onerror = reject;
    worker.onmessage = ({ data }) => {
      if (data.batch) list.push(...data.batch);
      else if (data.isList) resolve(list);
      else resolve(data.key ? { ...data.rest, [data.key]: list } : data.rest);
    };
    worker.postMessage(bytes);
  }).finally(() => worker.terminate());
}
