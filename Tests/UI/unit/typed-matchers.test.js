// Matchers that are typed into a label field, and into the filter of the silences.

import { deepEqual } from "node:assert/strict";
import { test } from "node:test";
import { writeSelector } from "../../../Sources/CWebUI/ui/js/filter/matcher.js";
import { parseFilter } from "../../../Sources/CWebUI/ui/js/filter/parse.js";
import { applyFilter, unfinishedTerms } from "../../../Sources/CWebUI/ui/js/filter/terms.js";
import { DEFAULT_SETTINGS } from "../../../Sources/CWebUI/ui/js/model/settings.js";
import { SilenceDraft } from "../../../Sources/CWebUI/ui/js/model/silence-draft.js";
import { makeSilence, NOON } from "./samples.js";

const draftOf = (filter) =>
  SilenceDraft.fromLink(new URLSearchParams({ filter, comment: "c", createdBy: "db" }), DEFAULT_SETTINGS);

/** What would be saved before and after the field is left. */
function typed(name, value = "v") {
  const draft = draftOf("a=1");
  draft.addRow();
  const row = Object.assign(draft.rows[1], { name, value, isTyped: true });
  const saved = () => (draft.problems(NOON).matchers ? "blocked" : writeSelector(draft.matchers));
  const before = saved();
  draft.finishTyping(row);
  return [before, saved()];
}

for (const [text, selector] of Object.entries({
  'pod="cart-1"': '{a="1", pod="cart-1"}',
  " pod = cart-1 ": '{a="1", pod="cart-1"}',
  "pod!~'a|b', job!=c": '{a="1", pod!~"a|b", job!="c"}',
  'Down{pod="a"}': '{a="1", alertname="Down", pod="a"}',
  '"a=b"="c"': '{a="1", "a=b"="c"}',
  pod: '{a="1", pod="v"}',
  "service.größe": '{a="1", "service.größe"="v"}',
  "my label": '{a="1", "my label"="v"}',
  'pod="cart-1': "blocked",
  "pod==cart-1": "blocked",
  "pod=~(": "blocked",
  "pod=": "blocked",
  'pod=""': '{a="1", pod=""}',
  "pod!=": '{a="1", pod!=""}',
  "pod=~a(?i)b": '{a="1", pod=~"a(?i)b"}',
  "pod=a b": "blocked",
  "=a": "blocked",
  "@age>1h": "blocked",
})) {
  test(`${text} in a label field saves ${selector}`, () => deepEqual(typed(text), [selector, selector]));
}

for (const text of ["pod: cart-1", "pod:cart-1", "pod cart-1", '"pod=cart-1"']) {
  test(`${text} without a value is no label name`, () => deepEqual(typed(text, ""), ["blocked", "blocked"]));
}

test("a plain name without a value is not saved", () =>
  deepEqual(typed("KubeJobFailed", ""), ["blocked", "blocked"]));

test("each bare name is replaced by what it means, and one that is turned off is no obstacle", () => {
  const draft = draftOf("a=1");
  for (const name of ["Off", " Failed ", "b=2, node="])
    draft.rows.push({ name, operator: "=", value: "", isTyped: true, enabled: name !== "Off" });
  draft.replaceBareName({ name: "alertname", operator: "=", value: draft.bareName });
  draft.replaceBareName({ name: draft.bareName, operator: "=", value: "" });
  deepEqual(
    [writeSelector(draft.matchers), draft.problems(NOON)],
    ['{a="1", alertname="Failed", b="2", node=""}', {}],
  );
});

test("a link and an edited silence keep their empty values", () => {
  const filter = 'a=1, b="", c=';
  for (const draft of [draftOf(filter), SilenceDraft.fromSilence(makeSilence(filter), DEFAULT_SETTINGS)]) {
    for (const row of draft.rows) draft.finishTyping(row);
    deepEqual([writeSelector(draft.matchers), draft.problems(NOON)], ['{a="1", b="", c=""}', {}]);
  }
});

test("a label name from a link is not read as a matcher", () => {
  const draft = draftOf('"a=b"="c"');
  draft.finishTyping(draft.rows[0]);
  deepEqual(writeSelector(draft.matchers), '{"a=b"="c"}');
});

const SILENCES = Object.entries({
  host: String.raw`instance=~"db1\\.example\\.org(:[0-9]+)?"`,
  pods: 'pod=~"cart-.*" pod!=cart-0',
  all: 'instance=~".+" env!=prod',
  plain: "instance=db2.example.org:9100",
}).map(([id, filter]) => makeSilence(filter, { id }));

for (const [text, ids] of Object.entries({
  "db1.example.org": "host",
  "db1.example.org:9100": "host",
  "example.org": "host plain",
  "cart-1": "pods",
  unrelated: "",
  "-db1.example.org": "pods all plain",
  "instance=db1.example.org:9100": "host all",
  "instance=db2.example.org:9100": "all plain",
  "instance!=db1.example.org:9100": "pods plain",
  "pod=cart-1": "pods",
  "pod=cart-0": "",
  "env=staging": "all",
  "env=prod": "",
  "node=db1.example.org": "",
})) {
  test(`the filter ${text} finds the silences "${ids}", also before Enter`, () => {
    for (const terms of [parseFilter(text), unfinishedTerms(text)])
      deepEqual(
        applyFilter(SILENCES, terms, NOON)
          .map(({ id }) => id)
          .join(" "),
        ids,
      );
  });
}
