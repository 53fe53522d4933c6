// The state of the list of alerts: what is listed, folded, selected and under the cursor.

import { now } from "../../data/clock.js";
import { address, chosenInQuery, navigate } from "../../data/navigation.js";
import { changeSettings, settings } from "../../data/preferences.js";
import { store } from "../../data/store.js";
import { isNarrow, isPhone, isTouch, rem, windowWidth } from "../../dom/layout.js";
import { focusOn, redraw } from "../../dom/render.js";
import { VirtualList } from "../../dom/virtual-list.js";
import { groupingOfQuery } from "../../model/alert-query.js";
import { clamp, Memo, memoize } from "../../model/collections.js";
import { describeChanges, Group, groupAlerts, sortAlerts } from "../../model/groups.js";
import { labelLineTest } from "../../model/label-line.js";
import { pickLabels } from "../../model/labels.js";
import { SETTING_CHOICES } from "../../model/settings.js";
import { SECOND } from "../../text/duration.js";
import { ACK_LINE_HEIGHT, ackLineCount } from "./ack-line.js";
import { detailsLink } from "./details-link.js";
import { notifiedLineCount } from "./notified.js";

export const ORDERS = {
  severity: "Most severe first",
  age: "Newest first",
  name: "By name",
  update: "Last updated first",
  count: "Most alerts first",
};

/** How long the list stands still after a click in it. */
const HOLD_TIME = 10 * SECOND;

/**
 * An alert that fires again is a new object, and a list that stands still has the old one.
 * @param {Alert} alert
 */
const refiredOrSame = (alert) => store.alertsById.get(alert.id) ?? alert;

export class AlertList {
  /** @type {Alert[]} */
  alerts = [];
  /**
   * In a table, one group has all alerts.
   * @type {VirtualList<Group>}
   */
  groups = new VirtualList("alert-list", "Alerts");
  /**
   * What has changed since, while the list stands still to be read.
   * @type {ReturnType<typeof describeChanges> | undefined}
   */
  news;
  /** @type {Set<Alert>} */
  selected = new Set();
  /** @type {Alert | undefined} */
  cursor;
  isMoving = false;
  /**
   * Groups that the user has collapsed (true) or expanded in full (false).
   * @type {Map<string, boolean>}
   */
  #folds = new Map();
  /** @type {boolean | undefined} */
  #allFolded = settings.expandAll ? false : undefined;
  /** @type {string | undefined} */
  #request;
  #heldUntil = 0;
  #changes = memoize(describeChanges);
  /** @type {Memo<Group[]>} */
  #grouped = new Memo();
  /**
   * Which groups have a label line. Its labels are only collected for the groups that are drawn.
   * @type {Map<Group, Labels | undefined>}
   */
  #labelLines = new Map();
  /** @type {Memo<Map<Group, Labels | undefined>>} */
  #labelLinesMemo = new Memo();
  /**
   * The groups that have a line for their acknowledgement, with its number of lines of text. They change only
   * with the groups, so that acknowledging one does not move the buttons of the next.
   * @type {Map<Group, number>}
   */
  #ackLines = new Map();
  /** @type {Memo<Map<Group, number>>} */
  #ackLinesMemo = new Memo();

  get isTable() {
    return chosenInQuery("view", SETTING_CHOICES.layout, settings.layout) === "table";
  }

  /** In pixels. */
  get sizes() {
    if (isPhone()) {
      const footer = store.canWrite || store.has("groups") ? rem(3) : 0;
      return {
        row: rem(this.isTable ? 4.25 : 4),
        padding: rem(0.25),
        heading: rem(2.75),
        footer,
        labels: rem(2.5),
      };
    }
    const isDense = settings.density === "dense";
    const row = rem(isDense ? 1.5 : isTouch() ? 2.75 : 2);
    const [heading, labels] = (isTouch() ? [2.75, 2.75] : [1.75, 1.5]).map(rem);
    return { row, padding: rem(isDense ? 0.125 : 0.375), heading, footer: 0, labels };
  }

  /** About how many characters a group's title has for its labels. */
  get #titleRoom() {
    return isNarrow() ? 58 : 70;
  }

  /** Of a line below a group in pixels, without the margins, the indent, a scroll bar and the details. */
  get lineWidth() {
    return (
      windowWidth() - rem((isPhone() ? 2 : 5) + (isTouch() ? 0 : 1) + (address.id && !isNarrow() ? 29 : 0))
    );
  }

  /** @param {Group} group */
  ackLines(group) {
    return this.#ackLines.get(group) ?? 0;
  }

  /**
   * The acknowledgement that a group shows below its rows instead of in each.
   * @param {Group} group
   */
  lineAcknowledgement(group) {
    return this.#ackLines.has(group) ? group.acknowledgement : undefined;
  }

  /** @param {Group} group */
  hasLabelLine(group) {
    return this.#labelLines.has(group);
  }

  /**
   * The labels that a group shows on its label line instead of in each row.
   * @param {Group} group
   * @returns {Labels}
   */
  lineLabels(group) {
    if (!this.hasLabelLine(group)) return {};
    const [{ labels }] = group.alerts;
    const shared =
      this.#labelLines.get(group) ??
      pickLabels(labels, Object.keys(labels).filter(labelLineTest(group, settings, this.#titleRoom)));
    this.#labelLines.set(group, shared);
    return shared;
  }

  /**
   * In pixels. On a phone, the row of a lone alert needs no line for labels.
   * @param {Group} group
   */
  rowHeight(group, usual = this.sizes.row) {
    return group.alerts.length === 1 && this.hasLabelLine(group) ? Math.min(usual, rem(2.75)) : usual;
  }

  /** About how many characters a row has for its text and labels, or on a phone for its text alone. */
  get room() {
    if (isPhone()) return 62;
    const panel = address.id && !isNarrow() ? 29 : 0;
    const extras = panel || isNarrow() ? 0 : 26;
    const columns = this.isTable ? 26 + 7 * settings.columns.length : extras;
    return (windowWidth() / rem(1) - panel - columns - 9) * 2.2;
  }

  get cursorGroup() {
    const { cursor } = this;
    return cursor && this.groups.items.find((group) => group.alerts.includes(cursor));
  }

  /** What a command applies to. */
  get targets() {
    if (this.selected.size) return [...this.selected].map(refiredOrSame);
    if (!this.cursor) return [];
    const group = this.cursorGroup;
    return group && !address.id && this.rowCount(group) === 0
      ? this.groupTargets
      : [refiredOrSame(this.cursor)];
  }

  /** What a command for the cursor's whole group applies to. */
  get groupTargets() {
    return this.cursorGroup?.alerts.map(refiredOrSame) ?? [];
  }

  /**
   * New data waits while the list is scrolled, has the keyboard or was just clicked; a new request does not.
   * @param {Alert[]} alerts
   * @param {string} request
   */
  update(alerts, request) {
    const isNewRequest = request !== this.#request;
    const isBeingRead =
      this.alerts.length > 0 && (this.groups.hasKeyboardFocus || scrollY > rem(2) || now() < this.#heldUntil);
    if (alerts !== this.alerts && (isNewRequest || !isBeingRead)) this.#replaceAlerts(alerts);
    if (isNewRequest && !address.id && this.cursor && !alerts.includes(this.cursor)) this.cursor = undefined;
    this.#request = request;
    this.news = alerts === this.alerts ? undefined : this.#changes(this.alerts, alerts);
    const { isTable, sizes } = this;
    const groups = this.#grouped.get([this.alerts, address.query, isTable], () => {
      const order = chosenInQuery("sort", ORDERS);
      const sorted = sortAlerts(this.alerts, order);
      if (isTable) return [new Group("table", sorted, [])];
      return groupAlerts(sorted, groupingOfQuery(address.query), order);
    });
    const titleRoom = this.#titleRoom;
    this.#labelLines = this.#labelLinesMemo.get([groups, settings, titleRoom], () => {
      const withLine = (isTable || settings.density === "dense" ? [] : groups).filter((group) =>
        Object.keys(group.alerts[0].labels).some(labelLineTest(group, settings, titleRoom)),
      );
      return new Map(withLine.map((group) => [group, undefined]));
    });
    const { lineWidth } = this;
    this.#ackLines = this.#ackLinesMemo.get([groups, lineWidth], () => {
      const counts = new Map();
      for (const group of isTable ? [] : groups) {
        const { acknowledgement } = group;
        if (acknowledgement) counts.set(group, ackLineCount(acknowledgement, lineWidth));
      }
      return counts;
    });
    this.groups.setItems(groups, (group) =>
      isTable ? group.alerts.length * sizes.row : this.#heightOf(group, sizes),
    );
  }

  /**
   * Only what is listed stays selected, so that a command never reaches a hidden alert.
   * @param {Alert[]} alerts
   */
  #replaceAlerts(alerts) {
    this.alerts = alerts;
    this.cursor &&= refiredOrSame(this.cursor);
    if (this.selected.size === 0) return;
    const ids = new Set(Array.from(this.selected, ({ id }) => id));
    this.selected = new Set(alerts.filter(({ id }) => ids.has(id)));
  }

  hold() {
    this.#heldUntil = now() + HOLD_TIME;
  }

  showNews() {
    this.#request = undefined;
    scrollTo(0, 0);
  }

  /**
   * How many alerts of a group have a row. The more alerts there are, the fewer of each group.
   * @param {Group} group
   */
  rowCount({ key, alerts }) {
    if (key === "table") return alerts.length;
    const isFolded = this.#folds.get(key) ?? this.#allFolded;
    if (isFolded) return 0;
    const first = this.alerts.length > 300 ? 3 : 8;
    return isFolded === false || alerts.length <= first + 1 || this.groups.items.length === 1
      ? alerts.length
      : first;
  }

  /**
   * @param {Group} group
   * @param {boolean} isFolded
   */
  fold(group, isFolded) {
    this.#folds.set(group.key, isFolded);
  }

  /** @param {boolean} isFolded */
  foldAtCursor(isFolded) {
    if (this.cursorGroup) this.fold(this.cursorGroup, isFolded);
    this.focusCursor();
  }

  /** @param {boolean} isFolded */
  foldAll(isFolded) {
    this.#folds.clear();
    this.#allFolded = isFolded;
    changeSettings({ expandAll: !isFolded });
    this.focusCursor();
  }

  /**
   * Moves the cursor, and open details with it. A collapsed group is one step.
   * @param {number} step
   */
  move(step) {
    const stops = this.groups.items.flatMap((group) =>
      group.alerts.slice(0, Math.max(1, this.rowCount(group))),
    );
    this.cursor = stops[clamp(this.cursor ? stops.indexOf(this.cursor) + step : 0, 0, stops.length - 1)];
    if (address.id && this.cursor) navigate(detailsLink(this.cursor.id), { replace: true });
    this.focusCursor();
  }

  async focusCursor() {
    this.isMoving = true;
    await redraw();
    this.isMoving = false;
    const group = this.cursorGroup;
    if (!group || !this.cursor) return;
    const row = clamp(group.alerts.indexOf(this.cursor), 0, this.rowCount(group) - 1);
    this.groups.reveal(this.groups.items.indexOf(group), row * this.sizes.row);
    await focusOn(`alert-${group.alerts[row].id}`, { preventScroll: true });
  }

  /**
   * @param {Group} group
   * @param {AlertList["sizes"]} sizes
   */
  #heightOf(group, { row, padding, heading, footer, labels }) {
    const rows = Math.min(this.rowCount(group) + 1, group.alerts.length) * this.rowHeight(group, row);
    const beside = isNarrow() ? 0 : rem(0.5 + 1.25 * notifiedLineCount(group));
    const below = (this.hasLabelLine(group) ? labels : 0) + rem(ACK_LINE_HEIGHT * this.ackLines(group));
    return Math.max(heading + rows + footer, beside) + below + 2 * padding + 1;
  }
}
