// Which matchers a row shows of a silence that has too many.

import { sortMatchers } from "../filter/matcher.js";
import { tellsOfSource } from "./lines.js";

/**
 * The name, and one or two matchers that tell it from the other silences. As in the list of alerts, a label about
 * the exporter comes last.
 * @param {Silence} silence
 * @param {Silence[]} all
 * @param {string[]} preferred the labels that the list of alerts would show
 */
export function tellingMatchers(silence, all, preferred) {
  let alike = all.filter((other) => other !== silence);
  /** @param {Matcher} matcher */
  const sharing = ({ name, operator, value }) =>
    alike.filter(({ matchers }) =>
      matchers.some((one) => one.name === name && one.value === value && one.operator === operator),
    );
  /** @param {Matcher} matcher */
  const rankOf = (matcher) => {
    const { name, value } = matcher;
    const left = sharing(matcher).length;
    const saysLittle = name === "severity" || tellsOfSource(name, value, silence.labels);
    const tier = name === "alertname" ? -1 : 2 * Number(left === alike.length) + Number(saysLittle);
    return { matcher, tier, left, place: [...preferred, name].indexOf(name) };
  };
  let rest = sortMatchers(silence.matchers);
  /** @type {Matcher[]} */
  const chosen = [];
  while (rest.length > 0 && chosen.length < (alike.length > 0 || silence.matchers.length === 3 ? 3 : 2)) {
    const [{ matcher }] = rest
      .map(rankOf)
      .sort((a, b) => a.tier - b.tier || a.left - b.left || a.place - b.place);
    chosen.push(matcher);
    [alike, rest] = [sharing(matcher), rest.filter((other) => other !== matcher)];
  }
  return chosen;
}
