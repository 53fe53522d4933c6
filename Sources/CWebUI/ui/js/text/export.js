// Alerts and silences as text for tickets, chats and shells.

import { equalMatchers, writeMatcher } from "../filter/matcher.js";
import { isoTime } from "./calendar.js";
import { writeDuration } from "./duration.js";

/** @param {string[]} words */
export function shellCommand(words) {
  return words
    .map((word) => (/^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`))
    .join(" ");
}

/** @param {Alert | Story} alert */
const timesOf = (alert) =>
  "raw" in alert
    ? [["since", alert.raw.startsAt]]
    : [["since", isoTime(alert.from)], ...(alert.to ? [["until", isoTime(alert.to)]] : [])];

/** @param {Alert | Story} alert */
const factsOf = (alert) => [
  ...timesOf(alert),
  ...Object.entries(alert.labels),
  ...Object.entries(alert.annotations),
];

/** @param {string} text */
const escapeMarkdown = (text) => text.replace(/[\\`*_[\]<>|~&]/g, "\\$&").replace(/[\r\n]+/g, " ");

/**
 * @param {Alert | Story} alert
 * @param {string} url
 */
export function alertAsText(alert, url) {
  return [`${alert.name}: ${alert.summary}`, ...factsOf(alert).map((fact) => fact.join(": ")), url].join(
    "\n",
  );
}

/**
 * @param {Alert | Story} alert
 * @param {string} url
 */
export function alertAsMarkdown(alert, url) {
  const facts = factsOf(alert).map((fact) => `- ${escapeMarkdown(fact.join(": "))}`);
  return [`**[${escapeMarkdown(alert.name)}](${url})**: ${escapeMarkdown(alert.summary)}`, "", ...facts].join(
    "\n",
  );
}

/**
 * @param {string} server its URL
 * @param {string[]} words
 * @param {Matcher[]} matchers
 */
export function amtoolCommand(server, words, matchers) {
  return shellCommand(["amtool", `--alertmanager.url=${server}`, ...words, ...matchers.map(writeMatcher)]);
}

/**
 * @param {Silence} silence
 * @param {string} server
 */
export function silenceAsCommand({ raw, matchers, state, startsAt, endsAt, isAcknowledgement }, server) {
  const flags = [
    `--author=${raw.createdBy}`,
    `--comment=${raw.comment}`,
    `--duration=${writeDuration(endsAt - startsAt)}`,
  ];
  if (isAcknowledgement) return amtoolCommand(server, ["ack", ...flags], matchers);
  const annotations = equalMatchers(raw.annotations ?? {}).filter(
    ({ name }) => !/^amserver_(matched|repeat_times)$/.test(name),
  );
  flags.push(...annotations.map((pair) => `--annotation=${writeMatcher(pair)}`));
  if (state === "pending") flags.push(`--start=${raw.startsAt}`);
  return amtoolCommand(server, ["silence", "add", ...flags], matchers);
}

/**
 * The part of prometheus.yml that sends alerts to a server.
 * @param {string} url
 */
export function prometheusSection(url) {
  const { protocol, hostname, port, pathname } = new URL(url);
  const isSecure = protocol === "https:";
  return [
    "alerting:",
    "  alertmanagers:",
    "    - static_configs:",
    `        - targets: ['${hostname}:${port || (isSecure ? 443 : 80)}']`,
    ...(isSecure ? ["      scheme: https"] : []),
    ...(pathname === "/" ? [] : [`      path_prefix: ${pathname}`]),
    "",
  ].join("\n");
}
