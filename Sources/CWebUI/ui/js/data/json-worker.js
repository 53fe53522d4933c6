// Parses JSON and hands its long list over in batches: receiving it whole would block the page as well.

const BATCH = 1000;

addEventListener("message", ({ data }) => {
  const value = JSON.parse(new TextDecoder().decode(data));
  const isList = Array.isArray(value);
  const key = ["alerts", "records"].find((name) => Array.isArray(value[name]));
  const list = isList ? value : (value[key ?? ""] ?? []);
  while (list.length) postMessage({ batch: list.splice(0, BATCH) });
  postMessage({ isList, key, rest: value });
});
