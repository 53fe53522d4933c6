// For each route: whom an alert reaches after what time, if nobody acknowledges it.

import { matcherChips } from "../../components/content.js";
import { h } from "../../dom/h.js";
import { matcherFromApi, writeSelector } from "../../filter/matcher.js";
import { stagesOf } from "../../model/chains.js";
import { formatDuration, SECOND } from "../../text/duration.js";

/**
 * @param {ApiChains} chains
 * @param {ApiOnCall[]} schedules from now on
 * @param {(words: string[]) => boolean} isFound
 */
export function chainList({ routes, receivers }, schedules, isFound) {
  const byName = new Map(receivers.map((receiver) => [receiver.name, receiver]));
  const onCall = new Map(schedules.map(({ receiver, shifts }) => [receiver, shifts[0].member]));
  const found = routes.filter(({ matchers, receiver, steps }) => {
    const names = [receiver, ...steps.map((step) => step.receiver)];
    const members = names.flatMap((name) => byName.get(name)?.members ?? []);
    return isFound([writeSelector(matchers.map(matcherFromApi)), ...names, ...members]);
  });
  return (
    found.length > 0 &&
    h(
      "section.chains",
      h("h2", "If nobody acknowledges"),
      found.map((route) => chainView(route, stagesOf(route, byName, onCall))),
    )
  );
}

/**
 * @param {ApiChain} route
 * @param {ChainStage[]} stages
 */
function chainView({ id, matchers, repeatInterval }, stages) {
  return h(
    "div.chain",
    { key: id },
    h(
      "div",
      h("p.matchers", matchers.length > 0 ? matcherChips(matchers.map(matcherFromApi)) : "The root route"),
      h("p.small.faint", `repeats every ${formatDuration(repeatInterval * SECOND)}`),
    ),
    h("ol", stages.map(stageView)),
  );
}

/** @param {ChainStage} stage */
function stageView({ after, ifFailed, recipients }) {
  const time = after > 0 ? `after ${formatDuration(after)}` : "at once";
  return h(
    "li",
    { class: [ifFailed && "on-failure"] },
    h("p.soft", ifFailed ? `if it fails, ${time}` : time),
    recipients.map(({ name, via, ways }) => [
      h("p", h("b", name), via && h("span.soft", ` (${via})`)),
      h("p.small", { class: ways.length > 0 ? "faint" : "bad" }, ways.join(", ") || "has no integration"),
    ]),
  );
}
