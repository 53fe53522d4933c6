// One silence in the list.

import { expireSilences, extendMenu } from "../../actions/silences.js";
import { linkedText, matcherChips, timeText } from "../../components/content.js";
import { button, checkbox } from "../../components/controls.js";
import { menuButton } from "../../components/dialog.js";
import { percentOf } from "../../components/lane.js";
import { tally } from "../../components/signs.js";
import { now } from "../../data/clock.js";
import { store } from "../../data/store.js";
import { h } from "../../dom/h.js";
import { isNarrow, isPhone, rem } from "../../dom/layout.js";
import { sortMatchers, writeSelector } from "../../filter/matcher.js";
import { memoize, toggleAll } from "../../model/collections.js";
import { tellingMatchers } from "../../model/silence-line.js";
import { formatDuration, roughDuration } from "../../text/duration.js";

/** What the rows of a list show, found once for each. */
const shownMatchers = memoize(
  (/** @type {Silence[]} */ _) => /** @type {Map<string, Matcher[]>} */ (new Map()),
);

/** In pixels. */
export function silenceRowHeight() {
  if (isPhone()) return rem(12.5);
  return rem(isNarrow() ? 7.5 : 5);
}

/**
 * @param {Silence} silence
 * @param {Props} props
 * @param {{cursor: string, selected: Set<string>}} marks
 * @param {boolean} isTabStop
 * @param {Silence[]} all those that it must be told from
 */
export function silenceRow(silence, props, marks, isTabStop, all) {
  const { id, raw } = silence;
  const tabindex = isTabStop ? 0 : -1;
  const selector = writeSelector(sortMatchers(silence.matchers));
  return h(
    "div.silence",
    {
      ...props,
      key: id,
      onfocusin: () => {
        marks.cursor = id;
      },
    },
    checkbox({
      tabindex,
      "aria-label": `Select ${selector}`,
      checked: marks.selected.has(id),
      onchange: () => toggleAll(marks.selected, [id]),
    }),
    h("a.remaining", { id: `silence-${id}`, href: `#/silences/${id}`, tabindex }, remaining(silence)),
    h(
      "div.matchers",
      { title: selector },
      silence.matchers.length > 2 ? tellingChips(silence, all) : matcherChips(silence.matchers),
    ),
    h(
      "div.comment",
      h("p.cut-off", linkedText(raw.comment.split("\n")[0])),
      h(
        "p.small.faint.cut-off",
        silence.isAcknowledgement && "acknowledged by ",
        h("bdi", raw.createdBy),
        ", ",
        timeText(raw.updatedAt),
        silence.schedule && h("b", { title: silence.schedule }, `; ${silence.schedule}`),
      ),
    ),
    tally(store.alertsOf(silence)),
    h("div.row-actions", silenceButtons(silence, { class: "bare", tabindex })),
  );
}

/**
 * On two lines.
 * @param {Silence} silence
 * @param {Silence[]} all
 */
function tellingChips(silence, all) {
  const known = shownMatchers(all);
  const [alert = { labels: silence.labels, annotations: {} }] = store.alertsOf(silence);
  const preferred = () => store.lines.lineOf(alert).labels.map(({ name }) => name);
  const shown = known.get(silence.id) ?? tellingMatchers(silence, all, preferred());
  known.set(silence.id, shown);
  const more = silence.matchers.length - shown.length;
  return [
    h("p", matcherChips(shown.slice(0, 1)), more > 0 && h("span.small.faint", `and ${more} more`)),
    h("p", matcherChips(shown.slice(1))),
  ];
}

/**
 * @param {Silence} silence
 * @param {Props} [props]
 */
export function silenceButtons(silence, props) {
  if (!store.canChange([silence])) return null;
  const editing = { href: `#/silences/${silence.id}/edit`, ...props };
  if (silence.state === "expired") return h("a.button", editing, "Recreate");
  return [
    menuButton("Extend", () => extendMenu([silence]), props),
    h("a.button", editing, "Edit"),
    button("Expire", () => expireSilences([silence]), props),
  ];
}

/**
 * The time left, in words and as a texture that runs out.
 * @param {Silence} silence
 */
function remaining({ state, startsAt, endsAt, isAcknowledgement }) {
  if (state === "expired")
    return [
      h("strong", `ended ${roughDuration(now() - endsAt)} ago`),
      h("span.small.faint", timeText(endsAt)),
    ];
  if (state === "pending")
    return [
      h("strong", `in ${formatDuration(startsAt - now())}`),
      h("span.small.faint", timeText(startsAt), ` for ${formatDuration(endsAt - startsAt)}`),
    ];
  return [
    h("strong", `${formatDuration(endsAt - now())} left`),
    h("span.small.faint", "until ", timeText(endsAt)),
    h(
      "span.gauge",
      { class: [!isAcknowledgement && "silenced"] },
      h("i", { style: { left: percentOf(now(), { from: startsAt, to: endsAt }) } }),
    ),
  ];
}
