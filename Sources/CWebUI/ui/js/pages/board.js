// The wall board: no controls, readable from across the room. Escape or a click on the clock leaves it.

import { timeText } from "../components/content.js";
import { icon } from "../components/controls.js";
import { filterTerms } from "../components/filter-chips.js";
import { wholeLine } from "../components/line.js";
import { alertSign, severitySign, swatch, unconfirmedCount } from "../components/signs.js";
import { boldEms } from "../components/text-width.js";
import { now } from "../data/clock.js";
import { connection } from "../data/connection.js";
import { quietTitle } from "../data/first-alert.js";
import { address, navigate } from "../data/navigation.js";
import { calendar, settings, severityScale } from "../data/preferences.js";
import { store } from "../data/store.js";
import { h } from "../dom/h.js";
import { applyFilter, writeFilter } from "../filter/terms.js";
import { unique } from "../model/collections.js";
import { groupAlerts } from "../model/groups.js";
import { groupTitle } from "../model/labels.js";
import { countSeverities, severityCount } from "../model/severity.js";
import { unconfirmedOf, unconfirmedShare } from "../model/unconfirmed.js";
import { nameCounts, namesFirst, sortByUrgency } from "../model/urgency.js";
import { roughDuration } from "../text/duration.js";
import { formatNumber, isolateText, joinPresent, listWords, plural } from "../text/words.js";

/** Four rows of six. The tile of a critical group takes three, any other two. */
const CELLS = 24;
const MOST_COUNTED_NAMES = 8;

/** @implements {Page} */
export class BoardPage {
  title = "Wall board";
  shortcuts = { Escape: () => navigate("#/alerts") };

  view() {
    const terms = filterTerms().on;
    const label = address.query.get("by") ?? settings.boardLabel;
    const alerts = sortByUrgency(
      applyFilter(store.alerts, terms, now()).filter(({ labels }) => !severityScale.isRoutine(labels)),
      now(),
    );
    const firing = alerts.filter(({ state }) => state === "firing");
    const groups = namesFirst(groupAlerts(alerts, label ? [label] : null));
    const shown = fittingGroups(groups);
    const titled = new Set(shown.flatMap(({ alerts }) => namesakesOfWorst(alerts)));
    const unconfirmed = unconfirmedOf(firing);
    const problem = boardProblem(terms);
    return h(
      "div.board",
      h(
        "header",
        h("h1", firing.length ? severityCounts(firing, unconfirmed) : "Alerts"),
        h("a.clock", { href: "#/alerts", title: "Leave the wall board" }, calendar.clock(now())),
        firing.some((alert) => !titled.has(alert)) &&
          h("p.name-counts", nameCounts(firing, MOST_COUNTED_NAMES)),
      ),
      firing.length
        ? h("div.tiles", { class: [connection.outage && "stale"] }, shown.map(tile))
        : h("p.calm", problem ? "Unknown" : quietTitle()),
      problem
        ? h("p.alarm", { role: "alert" }, problem)
        : h(
            "footer",
            h("span", `Updated ${roughDuration(now() - connection.updatedAt)} ago`),
            store.watchdog && h("span.good", icon("done"), store.watchdog.name),
            alerts.length > firing.length &&
              h("span", swatch("silenced"), `${formatNumber(alerts.length - firing.length)} suppressed`),
            unconfirmed.length > 0 &&
              h(
                "span",
                icon("unconfirmed"),
                `${formatNumber(unconfirmed.length)} unconfirmed: no longer sent`,
              ),
            store.failures.length > 0 &&
              h(
                "span.bad",
                icon("problem"),
                h("bdi.cut-off", listWords(unique(store.failures.map(({ receiver }) => receiver)))),
                " failing",
              ),
            terms.length > 0 && h("span", h("bdi.cut-off", writeFilter(terms))),
            firing.length > 0 &&
              groups.length > shown.length &&
              h("span.end", `and ${plural(groups.length - shown.length, "more group")}`),
          ),
    );
  }
}

/**
 * @param {Alert[]} firing
 * @param {Alert[]} unconfirmed those among them
 */
const severityCounts = (firing, unconfirmed) =>
  countSeverities(firing)
    .slice(0, 3)
    .map(([severity, count]) =>
      h(
        "span",
        { class: severity.level },
        severitySign(severity),
        severityCount(severity, count),
        unconfirmedCount(unconfirmed, severity),
      ),
    );

/**
 * Why the board cannot be trusted.
 * @param {Term[]} terms
 */
function boardProblem(terms) {
  const invalid = terms.find((term) => term.error);
  if (connection.outage)
    return `No answer from the server. This data is from ${calendar.moment(connection.updatedAt)}.`;
  if (invalid)
    return `The filter ${invalid.value} is not ${invalid.forServer ? "supported" : "valid"}: ${invalid.error}.`;
  return (
    settings.watchdog &&
    !store.watchdog &&
    `${settings.watchdog} is not firing. Alerts may not be reaching the server.`
  );
}

/** @param {Alert} alert */
const lookOf = ({ state, severity }) => (state === "firing" ? severity.level : "suppressed");

/** @param {Group[]} groups */
function fittingGroups(groups) {
  let used = 0;
  return groups.slice(0, CELLS).filter(({ alerts: [worst] }) => {
    const width = lookOf(worst) === "critical" ? 3 : 2;
    // A tile that does not fit into a row begins the next.
    used = (used % 6) + width > 6 ? Math.ceil(used / 6) * 6 + width : used + width;
    return used <= CELLS;
  });
}

/** @param {Alert[]} alerts the worst first */
const namesakesOfWorst = (alerts) => alerts.filter(({ name }) => name === alerts[0].name);

/**
 * Every tile names its worst alert. That name is the title, unless the user has asked for a tile per value of a label.
 * @param {Group} group
 */
function tileWords({ alerts, labels, groupBy }) {
  const [{ name }] = alerts;
  const namesakes = namesakesOfWorst(alerts).length;
  const share = namesakes < alerts.length ? `${formatNumber(namesakes)} of ` : "";
  const count = alerts.length > 1 ? share + plural(alerts.length, "alert") : "";
  if (groupBy && !labels.alertname && Object.keys(labels).length > 0)
    return { ...groupTitle(labels), lead: joinPresent([name, count]) };
  return { ...groupTitle({ ...labels, alertname: name }), lead: count };
}

/** @param {Group} group */
function tile(group) {
  const { key, alerts, labels } = group;
  const [worst] = alerts;
  const { title, subtitle, lead } = tileWords(group);
  const owner = worst.acknowledgement?.raw.createdBy;
  const share = unconfirmedShare(alerts);
  // The mark comes first, because a long name cuts the line.
  const facts = [
    share && [icon("unconfirmed"), ` ${share}`],
    owner && [icon("acknowledged", "acknowledged by"), " ", isolateText(owner)],
    subtitle,
  ].filter(Boolean);
  return h(
    "article.tile",
    { key, class: [lookOf(worst), owner && "acknowledged", worst.isUnconfirmed && "unconfirmed"] },
    alertSign(worst),
    h("b.tile-name", { style: { "--ems": boldEms(title) } }, title),
    h(
      "div.tile-text",
      h("p", lead && h("strong", `${lead}: `), wholeLine(store.lines.lineOf(worst), labels)),
    ),
    h(
      "span.place.cut-off",
      facts.map((fact, index) => [index > 0 && " · ", fact]),
    ),
    timeText(worst.startsAt, roughDuration(now() - worst.startsAt)),
  );
}
