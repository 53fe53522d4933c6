// Which peers are missing from the cluster.

/**
 * The server tries the address of a peer that is gone for hours, even if another has taken its place, as a
 * pod does that comes back with a new address. Such a peer is not missing.
 * @param {number} failed how many addresses the server is trying
 * @param {HistoryRecord[]} records since it has been trying them, the newest first
 * @returns {{count: number, known: ServerRecord[]}} with the departures that are recorded
 */
export function lostPeers(failed, records) {
  /** @type {ServerRecord[]} */
  const gone = [];
  const replaced = new Set();
  for (const record of records.toReversed()) {
    if (record.kind !== "member") continue;
    const same = gone.findIndex(({ address }) => address === record.address);
    if (record.action === "left") gone.push(record);
    else if (same >= 0) gone.splice(same, 1);
    else if (!replaced.delete(record.address) && gone.length) replaced.add(gone.shift()?.address);
  }
  const count = failed && Math.min(failed, Math.max(gone.length, failed - replaced.size));
  return { count, known: gone.slice(gone.length - Math.min(count, gone.length)) };
}
