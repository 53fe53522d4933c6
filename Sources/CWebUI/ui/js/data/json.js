// Parses answers: large ones in a worker, so that the page keeps responding.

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
  const worker = new Worker(new URL("json-worker.js", import.meta.url));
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
