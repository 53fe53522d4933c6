// One alert on one line.

import { ageText } from "../../components/content.js";
import { icon } from "../../components/controls.js";
import { labelFilterProps } from "../../components/filter-chips.js";
import { labelWords, lineWords, severityWord } from "../../components/line.js";
import { alertSign, swatch } from "../../components/signs.js";
import { boldEms } from "../../components/text-width.js";
import { now } from "../../data/clock.js";
import { address } from "../../data/navigation.js";
import { calendar, settings } from "../../data/preferences.js";
import { store } from "../../data/store.js";
import { h } from "../../dom/h.js";
import { isPhone } from "../../dom/layout.js";
import { listItem } from "../../dom/virtual-list.js";
import { labelValue } from "../../filter/matcher.js";
import { toggleAll } from "../../model/collections.js";
import { describeIntervals } from "../../model/intervals.js";
import { labelsText, pickLabels } from "../../model/labels.js";
import { labelsBeside } from "../../model/lines.js";
import { withoutBorrowed } from "../../model/page-labels.js";
import { routesOfAlert } from "../../model/routes.js";
import { noLongerSent, resolveTime } from "../../model/unconfirmed.js";
import { roughDuration, SECOND } from "../../text/duration.js";
import { isolateText } from "../../text/words.js";
import { detailsLink } from "./details-link.js";

/** No row has room for more. */
const MAX_FURTHER_LABELS = 12;
const HIGHLIGHT_TIME = 2 * SECOND;

/**
 * @param {AlertList} list
 * @param {Group} group
 * @param {Alert} alert
 * @param {number} index
 * @param {boolean} hasAckLine whether the line below the group describes the alert's acknowledgement
 */
export function alertRow(list, group, alert, index, hasAckLine) {
  const hasColumns = list.isTable && !isPhone();
  const isSelected = list.selected.has(alert);
  const elsewhere = list.isTable
    ? pickLabels(alert.labels, hasColumns ? settings.columns : [])
    : { ...group.labels, ...list.lineLabels(group) };
  const line = store.lines.lineOf(alert);
  const note = !hasAckLine && conditionNote(alert);
  const mark = alert.isUnconfirmed && unconfirmedMark(alert, Boolean(note));
  // A note on the state takes room from the text.
  const room = list.room - (isPhone() ? 0 : (note || mark ? 30 : 0) + (mark ? 14 : 0));
  const hasName = !hasColumns && !group.labels.alertname;
  const { leading, further } = labelsBeside(
    line,
    room - (hasName ? alert.name.length + 2 : 0),
    elsewhere,
    isPhone(),
  );
  const classes = [
    alert.state !== "firing" && "suppressed",
    (isSelected || alert.id === address.id) && "selected",
    now() - alert.changedAt < HIGHLIGHT_TIME && "changed",
  ];
  return h(
    "div.row",
    { key: alert.id, class: classes, ...listItem(index, group.alerts.length) },
    h(
      "button.mark",
      {
        tabindex: -1,
        title: "Select (x)",
        "aria-pressed": isSelected,
        onclick: () => toggleAll(list.selected, [alert]),
      },
      isSelected ? icon("done", "selected", { class: "check" }) : alertSign(alert),
    ),
    hasColumns && h("b.cut-off", alert.name),
    h(
      "div.about",
      { style: { "--name-width": hasName ? `calc(${boldEms(alert.name)} * var(--t-14))` : undefined } },
      h(
        "a.summary",
        { href: detailsLink(alert.id), title: labelsText(alert.labels), ...cursorProps(list, alert) },
        hasName && [h("span.name", alert.name), " "],
        line.text ? lineWords(line) : (hasColumns || group.labels.alertname) && alert.name,
      ),
      h(
        "div.labels",
        (list.isTable || !group.severity) && severityWord(alert.severity),
        leading.map((label) => labelButton(label)),
        mark,
        note,
      ),
      h(
        "div.labels.further",
        further.slice(0, MAX_FURTHER_LABELS).map((label) => labelButton(label)),
      ),
    ),
    hasColumns &&
      settings.columns.map((name) => h("span.soft.cut-off", labelValue(withoutBorrowed(alert.labels), name))),
    hasColumns && h("span.receivers.cut-off", alert.receivers.join(", ")),
    ageText(alert.startsAt),
  );
}

/**
 * The list is one stop for Tab: the cursor's row, or else the first.
 * @param {AlertList} list
 * @param {Alert} alert
 * @returns {Props}
 */
export function cursorProps(list, alert) {
  const isStop = alert === list.cursor || (!list.groups.hasFocus && alert === list.groups.items[0].alerts[0]);
  return {
    id: `alert-${alert.id}`,
    tabindex: isStop ? 0 : -1,
    onfocus: () => {
      list.cursor = alert;
    },
  };
}

/**
 * @param {Alert} alert
 * @param {boolean} isShort whether the row also says who holds the alert
 */
function unconfirmedMark(alert, isShort) {
  const end = isPhone() ? "" : `, resolves ${resolveTime([alert], calendar)}`;
  return h(
    "span.reason.unconfirmed-mark",
    { title: noLongerSent([alert], calendar), class: [isShort && "short"] },
    icon("unconfirmed"),
    h("span.cut-off", isShort ? "unconfirmed" : `unconfirmed: no longer sent${end}`),
  );
}

/** @param {Alert} alert */
function conditionNote(alert) {
  return (
    alert.condition !== "firing" &&
    h(
      "span.reason",
      alert.state !== "resolved" && !alert.acknowledgement && swatch(alert.state),
      h("span.cut-off", conditionText(alert)),
    )
  );
}

/**
 * On a phone the whole row is one target.
 * @param {{name: string, value: string}} label
 */
export function labelButton({ name, value }, hasName = true) {
  const text = hasName ? labelWords({ name, value }) : h("bdi", value);
  return isPhone()
    ? h("span.pair.cut-off", text)
    : h("button.pair.cut-off", { tabindex: -1, ...labelFilterProps(name, value) }, text);
}

/**
 * Why nobody is notified, in few words.
 * @param {Alert} alert
 */
export function conditionText(alert) {
  const { condition, silences } = alert;
  const { status } = alert.raw;
  const silence = silences.find((one) => one.isAcknowledgement === (condition === "acknowledged"));
  if (condition === "inhibited")
    return `inhibited by ${store.alertsById.get(status.inhibitedBy[0])?.name ?? "another alert"}`;
  if (condition === "muted")
    return describeIntervals(status.mutedBy ?? [], routesOfAlert(alert, store.routes));
  if (condition === "resolved" || !silence) return condition;
  return `${condition} by ${isolateText(silence.raw.createdBy)}, ${roughDuration(silence.endsAt - now())} left`;
}
