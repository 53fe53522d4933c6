// The history as one line for each record, the newest first.

import { timeText } from "../../components/content.js";
import { h } from "../../dom/h.js";
import { isNarrow, rem } from "../../dom/layout.js";
import { VirtualList } from "../../dom/virtual-list.js";
import { matcherFromApi, writeSelector } from "../../filter/matcher.js";
import { memoize } from "../../model/collections.js";
import { groupTitle } from "../../model/labels.js";
import { describeRecord, recordSubjects } from "../../model/records.js";

export class HistoryTable {
  /** @type {VirtualList<TimelineEvent & {record: HistoryRecord}>} */
  #list = new VirtualList("records", "Events");
  #events = memoize((/** @type {HistoryRecord[]} */ records) =>
    records.map((record) => ({ ...describeRecord(record), record })).sort((a, b) => b.at - a.at),
  );

  /**
   * Null if there is nothing to draw.
   * @param {HistoryRecord[]} records
   * @param {Period} period
   */
  view(records, { from, to }) {
    const events = this.#events(records).filter(({ at }) => at >= from && at <= to);
    if (events.length === 0) return null;
    const height = rem(isNarrow() ? 4.75 : 2.25);
    this.#list.setItems(events, () => height);
    return this.#list.view(({ at, title, note, tone, record }, props) =>
      h(
        "div.record",
        props,
        timeText(at),
        h("b.cut-off", { class: [tone && "bad"] }, title),
        h("span.cut-off", subjectLink(record)),
        h("span.soft.cut-off", { title: note }, note),
      ),
    );
  }
}

/** @param {HistoryRecord} record */
function subjectLink(record) {
  if (record.kind === "silence")
    return h("a", { href: `#/silences/${record.id}` }, writeSelector(record.matchers.map(matcherFromApi)));
  if (record.kind !== "alert" && record.kind !== "notification") return null;
  const [{ fingerprint }] = recordSubjects(record);
  const { title, subtitle } = groupTitle(record.kind === "alert" ? record.labels : record.groupLabels);
  return [
    fingerprint ? h("a", { href: `#/alert/${fingerprint}` }, title) : title,
    " ",
    h("span.faint", subtitle),
  ];
}
