// Whether the server is well, in one line; then its problems, the facts, and the configuration.

import { pageHead, pairs, timeText } from "../../components/content.js";
import { now } from "../../data/clock.js";
import { connection } from "../../data/connection.js";
import { API_OWN, API_V2, getJson } from "../../data/http.js";
import { calendar } from "../../data/preferences.js";
import { Query } from "../../data/query.js";
import { store } from "../../data/store.js";
import { h } from "../../dom/h.js";
import { countBy, unique } from "../../model/collections.js";
import { formatDuration, SECOND } from "../../text/duration.js";
import { formatNumber, joinPresent, listWords, plural } from "../../text/words.js";
import { configurationView } from "./configuration.js";

/** @type {Record<string, string>} */
const CLUSTER_STATES = {
  ready: "Ready: silences and notifications are shared with the peers.",
  settling: "Settling: notifications wait until the peers are found.",
  disabled: "Not clustered: this server runs alone.",
};

/** @implements {Page} */
export class StatusPage {
  title = "Status";
  #query = new Query(fetchStatus);

  view() {
    const answer = this.#query.read(null);
    if (!answer) return pageHead("Status", this.#query.error || "Loading…");
    const { status, own } = answer;
    const lost = store.server.health?.lostPeers ?? [];
    const problems = [...describeLost(lost), ...problemsOf(status, own)];
    const verdict = problems.length
      ? `The server has ${plural(problems.length, "problem")}`
      : "The server is healthy";
    return [
      pageHead(
        connection.outage || this.#query.error ? "The state of the server is unknown" : verdict,
        `Up for ${formatDuration(now() - Date.parse(status.uptime))}.`,
      ),
      h(
        "div.split",
        h(
          "div",
          problems.length > 0 &&
            h(
              "section.strip",
              h("h2", "Problems"),
              h(
                "ul.stack",
                problems.map((text) => h("li.bad", text)),
              ),
            ),
          h("div.facts", serverFacts(status, own), clusterFacts(status.cluster, lost), dataFacts(own)),
          own &&
            h(
              "details.flags",
              h("summary", "Flags"),
              pairs(
                Object.entries(own.flags).map(([name, value]) => [h("code", `--${name}`), value || '""']),
              ),
            ),
          configurationView(status.config.original),
        ),
      ),
    ];
  }
}

async function fetchStatus() {
  /** @type {Promise<ApiStatus>} */
  const common = getJson(`${API_V2}/status`);
  /** @type {Promise<ApiServerStatus> | undefined} */
  const details = store.has("status") ? getJson(`${API_OWN}/status`) : undefined;
  const [status, own] = await Promise.all([common, details]);
  return { status, own };
}

/** @param {ApiLostPeer[]} lost */
function describeLost(lost) {
  if (lost.length === 0) return [];
  const which = listWords(lost.map(({ address, since }) => `${address} since ${calendar.moment(since)}`));
  const loss = `${plural(lost.length, "peer is", "peers are")} lost: ${which}.`;
  return [`${loss} Silences and notifications are not shared with a lost peer.`];
}

/**
 * @param {ApiStatus} status
 * @param {ApiServerStatus} [own]
 */
function problemsOf(status, own) {
  return [
    own &&
      !own.reload.success &&
      `The last reload failed, so the configuration of ${calendar.moment(own.reload.loadedAt)} is in force: ${own.reload.error}`,
    own?.storage.failure && `The storage fails: ${own.storage.failure}`,
    own?.history?.failure && `The history cannot be written: ${own.history.failure}`,
    ...store.failures.map(({ receiver, name, since, at, error, groups }) =>
      groups === 0
        ? `${receiver} (${name}) failed on this node at ${calendar.moment(at)}, and a peer delivered instead: ${error}`
        : `${receiver} (${name}) has been failing since ${calendar.moment(since)}: ${error}`,
    ),
    ...(status.warnings ?? []),
  ].filter(Boolean);
}

/**
 * @param {ApiStatus} status
 * @param {ApiServerStatus} [own]
 */
function serverFacts({ versionInfo, uptime }, own) {
  return h(
    "section",
    h("h2", "Server"),
    pairs([
      [
        "Version",
        own
          ? `${own.version}, compatible with Alertmanager ${versionInfo.version}`
          : `Alertmanager ${versionInfo.version}`,
      ],
      ["Build", joinPresent(unique([versionInfo.revision, versionInfo.branch, versionInfo.buildDate]))],
      ["Started", timeText(uptime)],
      [
        "Last reload",
        own && [
          own.reload.success ? h("span.good", "succeeded") : h("span.bad", "failed"),
          ", ",
          timeText(own.reload.at),
        ],
      ],
    ]),
  );
}

/**
 * @param {ApiStatus["cluster"]} cluster
 * @param {ApiLostPeer[]} lost
 */
function clusterFacts({ name, status, peers }, lost) {
  const isAlone = status === "ready" && peers?.length === 1;
  const state = isAlone ? "Alone: no peer is connected." : (CLUSTER_STATES[status] ?? status);
  return h(
    "section",
    h("h2", "Cluster"),
    pairs([
      [
        "State",
        lost.length && !isAlone ? `Incomplete: ${plural(lost.length, "peer is", "peers are")} lost.` : state,
      ],
      ...lost.map(({ address, since }) => [address, h("span.bad", "lost since ", timeText(since))]),
      ...(peers ?? []).map((peer) => [
        peer.address,
        [h("code", peer.name), peer.name === name && " (this server)"],
      ]),
    ]),
  );
}

/** @param {ApiServerStatus} [own] */
function dataFacts(own) {
  /** @param {{state: string}[]} items */
  const byState = (items) =>
    Array.from(
      countBy(items, ({ state }) => state),
      ([state, count]) => `${formatNumber(count)} ${state}`,
    ).join(", ") || "none";
  return h(
    "section",
    h("h2", "Data"),
    pairs([
      ["Alerts", byState(store.alerts)],
      ["Silences", byState(store.silences)],
      [
        "Routing",
        own && `${plural(own.counts.groups, "group")}, ${plural(own.counts.receivers, "receiver")}`,
      ],
      [
        "Storage",
        own && `${own.storage.path}, ${formatNumber(Math.ceil(own.storage.sizeBytes / 1000))}\u00a0kB`,
      ],
      ["Retention", own && formatDuration(own.storage.retention * SECOND)],
    ]),
  );
}
