// One silence: what it holds, what it would have matched, and who changed it.

import { copySilencesMenu, extendSilences } from "../../actions/silences.js";
import { permissionNote } from "../../components/alert-buttons.js";
import { linkedText, matcherChips, pageHead, pairs, timeline } from "../../components/content.js";
import { menuButton } from "../../components/dialog.js";
import { alertLines } from "../../components/line.js";
import { alertsLink } from "../../components/signs.js";
import { now } from "../../data/clock.js";
import { fetchRecords, recentHistory } from "../../data/history.js";
import { address, navigate } from "../../data/navigation.js";
import { calendar } from "../../data/preferences.js";
import { Query } from "../../data/query.js";
import { store } from "../../data/store.js";
import { h } from "../../dom/h.js";
import { isRunnable, writeSelector } from "../../filter/matcher.js";
import { withQuery } from "../../model/address.js";
import { describeRecord } from "../../model/records.js";
import { formatDuration, HOUR } from "../../text/duration.js";
import { capitalize, plural } from "../../text/words.js";
import { withSilence } from "./lookup.js";
import { silenceButtons } from "./row.js";

const MOST_ALERTS = 20;

/** @implements {Page} */
export class SilencePage {
  title = "Silence";
  #changes = new Query(() => fetchRecords({ kind: "silence" }, 1000));

  /** @type {Shortcuts} */
  shortcuts = {
    e: () => {
      const silence = store.silencesById.get(address.id);
      if (silence) extendSilences([silence], HOUR);
    },
    Escape: () => navigate("#/silences"),
  };

  view() {
    return withSilence((silence) => [
      pageHead(heading(silence), scheduleNote(silence), [
        silenceButtons(silence) ?? permissionNote(),
        menuButton("Copy", () => copySilencesMenu([silence])),
      ]),
      h(
        "div.split",
        h("div.pad.stack", facts(silence), h("h2", "Timeline"), this.#timeline(silence)),
        matchingAlerts(silence),
      ),
    ]);
  }

  /** @param {Silence} silence */
  #timeline({ id, state, startsAt, endsAt }) {
    const records =
      this.#changes.read(null)?.filter((record) => record.kind === "silence" && record.id === id) ?? [];
    const past = records.map(describeRecord);
    const coming = [];
    if (state === "pending") coming.push({ at: startsAt, title: "Starts" });
    else past.push({ at: startsAt, title: "Started" });
    if (state === "expired") past.push({ at: endsAt, title: "Ended" });
    else coming.push({ at: endsAt, title: "Ends" });
    return timeline(past, coming);
  }
}

/** @param {Silence} silence */
function heading({ state, startsAt, endsAt, isAcknowledgement }) {
  if (state === "pending") return `Starts ${calendar.moment(startsAt)}`;
  if (state === "expired") return `Expired ${calendar.moment(endsAt)}`;
  return `${isAcknowledgement ? "Acknowledged" : "Silenced"} for another ${formatDuration(endsAt - now())}`;
}

/** @param {Silence} silence */
function scheduleNote(silence) {
  const next = store.nextOccurrence(silence);
  return [
    silence.schedule && `${capitalize(silence.schedule)}. `,
    next && h("a", { href: `#/silences/${next.id}` }, `Returns ${calendar.moment(next.startsAt)}`),
  ];
}

/** @param {Silence} silence */
function facts({ id, raw, matchers, startsAt, endsAt }) {
  return pairs([
    ["Matchers", h("span.matchers", matcherChips(matchers))],
    ["Comment", linkedText(raw.comment)],
    ["Created by", raw.createdBy],
    ...Object.entries(raw.annotations ?? {})
      .filter(([name]) => !name.startsWith("amserver_"))
      .map(([name, text]) => [name, linkedText(text)]),
    ["Start", calendar.full(startsAt)],
    ["End", calendar.full(endsAt)],
    ["Updated", calendar.full(Date.parse(raw.updatedAt))],
    ["ID", h("code", id)],
  ]);
}

/** @param {Silence} silence */
function matchingAlerts(silence) {
  const isKnown = silence.matchers.every(isRunnable);
  if (!isKnown && silence.state !== "active")
    return h(
      "p.panel.result.soft",
      "The browser cannot run one of its patterns, so it cannot list the alerts.",
    );
  const alerts = store.alertsOf(silence);
  const filter = writeSelector(silence.matchers);
  const resolved =
    recentHistory()?.episodes.filter(({ id, labels }) => silence.matches(labels) && !silence.leavesOut(id))
      .length ?? 0;
  return h(
    "section.panel.result",
    { "aria-label": "Matching alerts" },
    h("h2", `${silence.state === "active" ? "Mutes" : "Would mute"} ${plural(alerts.length, "alert")}`),
    alertLines(alerts.slice(0, MOST_ALERTS)),
    alerts.length > MOST_ALERTS &&
      h("a.link", { href: alertsLink(isKnown ? filter : `@silenced-by=${silence.id}`) }, "Show all"),
    isKnown &&
      resolved > 0 &&
      h(
        "a.link",
        { href: withQuery("#/history", { filter }) },
        `Also matches ${plural(resolved, "alert")} that resolved in the last 24 hours`,
      ),
  );
}
