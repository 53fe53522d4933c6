// The headline answers how bad it is, the chart beside it since when.

import { ageText } from "../../components/content.js";
import { timeScale } from "../../components/lane.js";
import { severitySign, unconfirmedCount } from "../../components/signs.js";
import { now } from "../../data/clock.js";
import { awaitsFirstAlert, quietTitle } from "../../data/first-alert.js";
import { lastDay, recentHistory } from "../../data/history.js";
import { calendar } from "../../data/preferences.js";
import { store } from "../../data/store.js";
import { h } from "../../dom/h.js";
import { quoteIfNeeded } from "../../filter/terms.js";
import { withQuery } from "../../model/address.js";
import { Memo } from "../../model/collections.js";
import { countPerSlot, currentEpisode } from "../../model/episodes.js";
import { countSeverities, severityCount } from "../../model/severity.js";
import { resolveTime, unconfirmedOf } from "../../model/unconfirmed.js";
import { MINUTE, SECOND } from "../../text/duration.js";
import { formatNumber } from "../../text/words.js";

const DAY_SLOTS = 96;

/** @type {Memo<Child>} */
const drawnHeadline = new Memo();
/** @type {Memo<Child>} */
const drawnChart = new Memo();

export function headline() {
  const past = recentHistory()?.episodes;
  return drawnHeadline.get([store.alerts, past, quietTitle(), Math.floor(now() / (5 * SECOND))], () =>
    h(
      "div.headline",
      h(
        "div",
        h("h1", { "aria-live": "polite" }, store.firing.length ? severityLinks() : quietTitle()),
        h("p", situation()),
      ),
      past && drawnChart.get([past, store.firing.length, Math.floor(now() / MINUTE)], () => dayChart(past)),
    ),
  );
}

function severityLinks() {
  const unconfirmed = unconfirmedOf(store.firing);
  return countSeverities(store.firing).map(([severity, count]) =>
    h(
      "a",
      {
        class: severity.level,
        href: withQuery("#/alerts", { filter: `@severity=${quoteIfNeeded(severity.name)}` }),
      },
      severitySign(severity),
      h(
        "span",
        formatNumber(count),
        h("span.word", severityCount(severity, count).slice(formatNumber(count).length)),
        unconfirmedCount(unconfirmed, severity),
      ),
    ),
  );
}

function situation() {
  if (awaitsFirstAlert())
    return "This server has not received an alert since it started, and remembers none.";
  const { firing, alerts, watchdog } = store;
  const suppressed = alerts.filter((alert) => alert.state !== "firing").length;
  const rest = suppressed > 0 && `${formatNumber(suppressed)}\u00a0suppressed.`;
  if (firing.length === 0)
    return [watchdog ? `Nothing is firing except ${watchdog.name}. ` : "Nothing is firing. ", rest];
  const latest = firing.reduce((a, b) => (b.startsAt > a.startsAt ? b : a));
  return [
    store.has("ack") && unacknowledgedNote(),
    unconfirmedNote(),
    h("span.not-phone", "Latest: ", h("bdi", latest.name), ", ", ageText(latest.startsAt, " ago"), ". "),
    rest,
  ];
}

function unconfirmedNote() {
  const alerts = unconfirmedOf(store.firing);
  if (alerts.length === 0) return null;
  const href = withQuery("#/alerts", { filter: "@state=unconfirmed" });
  return [
    h("a", { href }, `${formatNumber(alerts.length)}\u00a0unconfirmed`),
    `: no longer sent, ${alerts.length === 1 ? "resolves" : "resolve"} ${resolveTime(alerts, calendar)}. `,
  ];
}

function unacknowledgedNote() {
  const [[severity]] = countSeverities(store.firing);
  if (severity.level !== "critical") return null;
  const count = store.firing.filter(({ isUrgent }) => isUrgent).length;
  if (count === 0) return `All ${severity.name} alerts are acknowledged. `;
  const filter = `@severity=${quoteIfNeeded(severity.name)} @state=unacknowledged`;
  return [
    h("a", { href: withQuery("#/alerts", { filter }) }, `${severityCount(severity, count)} not acknowledged`),
    ". ",
  ];
}

/**
 * Stacked bars of the last 24 hours, the worst at the bottom.
 * @param {Episode[]} past
 */
function dayChart(past) {
  const period = lastDay();
  const bySeverity = Map.groupBy([...past, ...store.firing.map(currentEpisode)], ({ severity }) => severity);
  const heights = new Array(DAY_SLOTS).fill(0);
  const layers = [...bySeverity]
    .sort(([a], [b]) => a.rank - b.rank)
    .map(([{ level, color }, episodes]) => {
      const bars = countPerSlot(episodes, period, DAY_SLOTS).map((count, slot) => {
        heights[slot] += count;
        return count ? `M${slot} ${-heights[slot]}h.76v${count}h-.76z` : "";
      });
      return h("path", { class: level, style: { "--fill": color }, d: bars.join("") });
    });
  const top = Math.max(8, ...heights);
  return h(
    "a.day",
    { href: "#/history", title: "Alerts in the last 24 hours" },
    h(
      "svg",
      { viewBox: `0 ${-top} ${DAY_SLOTS} ${top}`, preserveAspectRatio: "none", "aria-hidden": true },
      layers,
    ),
    timeScale(period, 5),
  );
}
