// The history in figures: what `amtool history --summary` counts, the pages by night, and how soon they were
// acknowledged.

import { linkWith } from "../../data/navigation.js";
import { calendar, severityScale } from "../../data/preferences.js";
import { h } from "../../dom/h.js";
import { oneOf, writeSelector } from "../../filter/matcher.js";
import { Memo } from "../../model/collections.js";
import { TOGETHER } from "../../model/paging.js";
import { ACK_STEPS, buildReport, medianOf, NIGHT } from "../../model/report.js";
import { formatDuration, MINUTE } from "../../text/duration.js";
import { formatNumber, joinPresent, plural } from "../../text/words.js";

/** @typedef {ReturnType<typeof buildReport>} Report */

const MOST_BARS = 10;
const MOST_DAY_LABELS = 8;

export class HistoryReport {
  /** @type {Memo<Report>} */
  #report = new Memo();

  /**
   * Null if there is nothing to draw.
   * @param {HistoryRecord[]} records
   * @param {Period} wanted
   * @param {import("../../model/report.js").ReportSource & {completeFrom: number, keptFrom: number}} source with the
   *   times from which all records are loaded, and from which the server has any
   */
  view(records, wanted, source) {
    const { completeFrom, keptFrom } = source;
    const period = { from: Math.max(wanted.from, completeFrom), to: wanted.to };
    const minutes = [period.from, period.to].map((time) => Math.floor(time / MINUTE));
    const report = this.#report.get([records, source, calendar, ...minutes], () =>
      buildReport(records, period, severityScale, calendar, source),
    );
    if (report.names.length + report.receivers.length === 0) return null;
    const gap =
      completeFrom > wanted.from
        ? `The period has too many records, so these figures leave out all before ${calendar.moment(completeFrom)}. Filter by a label, or choose a shorter period.`
        : keptFrom > wanted.from &&
          `The history has no notifications from before ${calendar.moment(keptFrom)}.`;
    return h(
      "div",
      gap && h("p.report-gap", gap),
      h("div.report", noiseChart(report), nightChart(report), waitChart(report), receiverChart(report)),
    );
  }
}

/**
 * @param {string} title
 * @param {string} answer
 * @param {Child[]} content
 */
const reportPart = (title, answer, ...content) => h("section", h("h2", title), h("p.soft", answer), content);

/**
 * A table whose first figure is also a bar.
 * @param {string[]} heads
 * @param {[Child, number, ...Child[]][]} rows
 */
function barTable(heads, rows) {
  const most = Math.max(1, ...rows.map(([, value]) => value));
  return h(
    "table.bars",
    h(
      "thead",
      h(
        "tr",
        heads.map((text, index) => h("th", { scope: "col", class: [index > 1 && "not-phone"] }, text)),
      ),
    ),
    h(
      "tbody",
      rows.slice(0, MOST_BARS).map(([name, value, ...others]) =>
        h(
          "tr",
          h("th", { scope: "row" }, name),
          h("td", h("span.bar-cell", h("i", { style: { "--share": value / most } }), formatNumber(value))),
          others.map((text) => h("td.not-phone", text)),
        ),
      ),
    ),
  );
}

/**
 * Like `barTable`, for rows that begin with a name, its pages and its notifications. If nobody was paged, the bars show
 * the notifications, because a phone has no other column.
 * @param {string} subject
 * @param {string[]} heads of the other columns
 * @param {[Child, number, number, ...Child[]][]} rows
 */
function pagesTable(subject, heads, rows) {
  const hasPages = rows.some(([, pages]) => pages > 0);
  return barTable(
    [subject, ...(hasPages ? ["Pages", "Notifications"] : ["Notifications", "Pages"]), ...heads],
    rows.map(([name, pages, notifications, ...others]) =>
      hasPages
        ? [name, pages, formatNumber(notifications), ...others]
        : [name, notifications, "0", ...others],
    ),
  );
}

/** @param {Report} report */
function noiseChart({ names }) {
  const [top] = names;
  const count = top?.pages
    ? `caused ${plural(top.pages, "page")}`
    : top?.notifications && `was in ${plural(top.notifications, "notification")}`;
  return reportPart(
    "The noisiest alerts",
    count ? `${top.name || "An unnamed alert"} ${count}.` : "Nobody was notified.",
    pagesTable(
      "Alert",
      ["Escalated", "Fired", "Typically lasted"],
      names.map(({ name, pages, notifications, escalations, fired, lasted }) => [
        h(
          "a",
          { href: linkWith({ filter: writeSelector([oneOf("alertname", [name])]), view: "table" }) },
          name || "Unnamed alert",
        ),
        pages,
        notifications,
        formatNumber(escalations),
        formatNumber(fired),
        lasted === undefined ? "–" : formatDuration(lasted),
      ]),
    ),
    names.length > MOST_BARS &&
      h("p.small.faint", `and ${plural(names.length - MOST_BARS, "quieter alert")}`),
  );
}

/** @param {Report} report */
function nightChart({ days }) {
  const night = days.reduce((sum, one) => sum + one.night, 0);
  const all = days.reduce((sum, one) => sum + one.day, night);
  const most = Math.max(1, ...days.map((one) => one.day + one.night));
  const step = Math.ceil(days.length / MOST_DAY_LABELS);
  const [dusk, dawn] = [NIGHT.from, NIGHT.to].map((hour) =>
    calendar.clock(calendar.dayAt(calendar.now(), 0, hour)),
  );
  return reportPart(
    "Pages by night",
    all
      ? `${formatNumber(night)} of ${plural(all, "page")} came between ${dusk} and ${dawn}.`
      : "Nobody was paged.",
    h(
      "ol.columns",
      days.map((one, index) => {
        const text = `${calendar.day(one.start)}: ${one.day} by day, ${one.night} in the night after`;
        return h(
          "li",
          { title: text, "aria-label": text },
          h("span.small", step === 1 && one.day + one.night > 0 && formatNumber(one.day + one.night)),
          h("i.by-day", { style: { "--share": one.day / most } }),
          h("i", { style: { "--share": one.night / most } }),
          h("span.small.faint.under", index % step === 0 && calendar.day(one.start)),
        );
      }),
    ),
    h(
      "p.key.small.soft",
      h("span", h("i"), "the night after"),
      h("span", h("i.by-day"), "by day"),
      h(
        "span",
        `A page is one person alerted to something critical, by any number of messages within ${formatDuration(TOGETHER)}.`,
      ),
    ),
  );
}

/** @param {Report} report */
function waitChart({ waits, authors, incidents }) {
  const median = medianOf(waits);
  const longest = formatDuration(Math.max(0, ...waits));
  /** @type {[string, number][]} */
  const rows = ACK_STEPS.map((step, index) => [
    step < Infinity ? formatDuration(step) : "longer",
    waits.filter((wait) => wait <= step && wait > (ACK_STEPS[index - 1] ?? -1)).length,
  ]);
  if (incidents.all > 0) rows.push(["never", incidents.unanswered]);
  const times =
    median === undefined
      ? "No notified alert was acknowledged."
      : `Acknowledgements came typically ${formatDuration(median)} after the first notification, and at most ${longest}.`;
  return reportPart(
    "Time to acknowledge",
    joinPresent([incidents.unanswered > 0 && unansweredSentence(incidents), times], " "),
    waits.length + incidents.all > 0 && barTable(["Within", "Count"], rows),
    incidents.all > 0 &&
      h(
        "p.small.faint",
        "An incident is a group of alerts that paged a person through a schedule or on a route with steps.",
      ),
    authors.length > 0 && barTable(["By", "Acknowledgements"], authors),
  );
}

/** @param {Report["incidents"]} incidents */
function unansweredSentence({ all, unanswered, stillFiring }) {
  const count = `${formatNumber(unanswered)} of ${plural(all, "critical incident")}`;
  const firing = stillFiring > 0 ? `; ${formatNumber(stillFiring)} of them had not ended yet` : "";
  return `${count} ${unanswered === 1 ? "was" : "were"} never acknowledged, silenced, escalated or resolved by hand${firing}.`;
}

/** @param {Report} report */
function receiverChart({ receivers }) {
  const failed = receivers.reduce((sum, one) => sum + one.failed, 0);
  return reportPart(
    "Receivers",
    failed ? `${plural(failed, "attempt")} failed.` : "No attempt failed.",
    pagesTable(
      "Receiver",
      ["Escalated", "Failed attempts"],
      receivers.map((one) => [
        one.name,
        one.pages,
        one.delivered,
        formatNumber(one.escalations),
        h("span", { class: [one.failed > 0 && "bad"] }, formatNumber(one.failed)),
      ]),
    ),
    receivers.length > MOST_BARS &&
      h("p.small.faint", `and ${plural(receivers.length - MOST_BARS, "more receiver")}`),
  );
}
