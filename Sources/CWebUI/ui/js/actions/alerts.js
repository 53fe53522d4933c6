// What can be done to one alert or several.

import { askForText } from "../components/dialog.js";
import { rejectsClick } from "../components/stray-click.js";
import { showToast, toastRoom } from "../components/toast.js";
import { now } from "../data/clock.js";
import { serverGroup } from "../data/groups.js";
import { serverUrl } from "../data/navigation.js";
import { calendar, changeSettings, settings } from "../data/preferences.js";
import { store } from "../data/store.js";
import { equalMatchers, matcherToApi } from "../filter/matcher.js";
import { lastsWithPages, untilPagesEnd, wantedAckDuration } from "../model/ack-duration.js";
import { unique } from "../model/collections.js";
import { describeRest } from "../model/explain.js";
import { leadingGroup, membersOf, unacknowledged } from "../model/groups.js";
import { exactSelectors } from "../model/selectors.js";
import { longestDuration } from "../model/silence-policy.js";
import { nameAlerts } from "../model/target-names.js";
import { isoTime } from "../text/calendar.js";
import { formatDuration } from "../text/duration.js";
import { alertAsMarkdown, alertAsText, amtoolCommand } from "../text/export.js";
import { joinPresent, plural } from "../text/words.js";
import { copyMenu } from "./clipboard.js";
import { applyChanges, createSilence, updateSilence } from "./write.js";

/**
 * Acknowledges exactly these alerts as far as the user may, and renews the acknowledgements that they have.
 * @param {Alert[]} alerts
 * @param {string} [comment] without one, the message afterwards offers to add it
 * @returns {boolean} false if the click was rejected, so that the caller keeps its comment or selection
 */
export function acknowledge(alerts, comment = "") {
  if (rejectsClick()) return false;
  const own = store.permission.own(alerts);
  const firing = own.filter((alert) => alert.state === "firing");
  if (own.length === 0) showToast(store.permission.explanation);
  else if (firing.length === 0) showToast("Only firing alerts can be acknowledged");
  else if (store.user) postAcknowledgements(firing, comment);
  else {
    const title = `Who is working on ${nameAlerts(firing, store.lines)}?`;
    askForText({ title, label: "Your name", action: "Acknowledge" }, (creator) => {
      changeSettings({ creator });
      postAcknowledgements(firing, comment);
    });
  }
  return true;
}

/**
 * @param {Alert[]} alerts
 * @param {string} comment
 */
function postAcknowledgements(alerts, comment) {
  const renewable = unique(alerts.flatMap((alert) => alert.acknowledgement ?? [])).filter((silence) =>
    store.canChange([silence]),
  );
  const fresh = new Set(
    alerts.filter(({ acknowledgement }) => !acknowledgement || !renewable.includes(acknowledgement)),
  );
  const others = store.alerts.filter((alert) => !fresh.has(alert));
  const selectors = store.permission.divide([...fresh]).flatMap((part) => exactSelectors(part, others));
  const start = now();
  const wanted = wantedAckDuration(alerts, settings.ackDuration, start);
  const duration = [...selectors, ...renewable.map(({ matchers }) => matchers)].reduce(
    (least, matchers) => Math.min(least, store.longestFor(matchers)),
    wanted,
  );
  const end = start + duration;
  const creations = selectors.map(
    (matchers) => () =>
      createSilence({
        matchers: matchers.map(matcherToApi),
        startsAt: isoTime(start),
        endsAt: isoTime(end),
        createdBy: store.user,
        comment: comment || "Acknowledged",
        annotations: { amserver_ack: "true" },
      }),
  );
  const renewals = renewable.map(
    (silence) => () =>
      updateSilence(silence, {
        endsAt: isoTime(Math.max(Math.min(end, store.latestEndOf(silence)), silence.endsAt)),
        comment: comment || silence.raw.comment,
      }),
  );
  const lasts = duration === wanted && lastsWithPages(alerts, settings.ackDuration);
  const done = joinPresent([
    `${plural(alerts.length, "alert")} acknowledged ${lasts ? untilPagesEnd(alerts) : `for ${formatDuration(duration)}`}`,
    duration < wanted && "the most that max_duration allows",
    duration > longestDuration(store.policy) && "which overrides max_duration",
  ]);
  const outcome = joinPresent([done, restOfGroup(alerts)], ". ");
  applyChanges(
    [...creations, ...renewals],
    `${nameAlerts(alerts, store.lines, toastRoom() - outcome.length)}: ${outcome}`,
    comment ? undefined : { label: "Add a comment", action: () => askForComment(alerts) },
    `acknowledge ${alerts.map(({ id }) => id).sort()}`,
    // The end of an acknowledgement notifies at once. Undoing a renewal only shortens it.
    creations.length ? "notifies again" : undefined,
  );
}

/** @param {Alert[]} alerts that have just been acknowledged */
function askForComment(alerts) {
  const names = nameAlerts(alerts, store.lines);
  askForText(
    { title: `Comment on the acknowledgement of ${names}`, label: "Comment", action: "Save" },
    (comment) => {
      const silences = unique(alerts.flatMap(({ id }) => store.alertsById.get(id)?.acknowledgement ?? []));
      if (silences.length === 0) throw new Error("The acknowledgement has ended.");
      applyChanges(
        silences.map((silence) => () => updateSilence(silence, { comment })),
        `Comment saved for ${names}`,
      );
    },
  );
}

/**
 * What goes on in the first group of which these alerts are only a part.
 * @param {Alert[]} alerts
 */
export function restOfGroup(alerts) {
  const taken = new Set(alerts);
  for (const [alert] of Map.groupBy(alerts, ({ groupKey }) => groupKey).values()) {
    const group = leadingGroup(alert, store.routes);
    const open = group ? unacknowledged(membersOf(store.alerts, group)).filter((one) => !taken.has(one)) : [];
    if (group && open.length) return describeRest(open.length, [serverGroup(alert, group)], calendar);
  }
  return "";
}

/** @param {Alert | Story} alert */
export const alertUrl = (alert) => `${serverUrl}#/alert/${alert.id}`;

/**
 * The API no longer has a resolved alert, so there is neither JSON nor a query for it.
 * @param {Alert | Story} alert
 */
export function copyAlertMenu(alert) {
  return copyMenu({
    Link: () => alertUrl(alert),
    Text: () => alertAsText(alert, alertUrl(alert)),
    Markdown: () => alertAsMarkdown(alert, alertUrl(alert)),
    ...("raw" in alert && {
      JSON: () => JSON.stringify(alert.raw, null, 2),
      "amtool command": () =>
        amtoolCommand(
          serverUrl,
          ["alert", "query", "--active", "--silenced", "--inhibited"],
          equalMatchers(alert.labels),
        ),
    }),
  });
}
