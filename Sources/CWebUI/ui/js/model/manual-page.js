// The words for a manual page: whom it wakes, what holds it back, and what has become of it.

import { formatDuration, SECOND } from "../text/duration.js";
import { isolateText, joinPresent, listWords, shortenMiddle } from "../text/words.js";
import { unique } from "./collections.js";
import { labelsAfter, tellsOfSource, textsOf } from "./lines.js";
import { isManualPage } from "./page-labels.js";

/** As in the server, which counts code points. */
export const MAX_PAGE_TEXT = 500;

/** What an alert's text keeps of a page however many labels it has, and the most that one label value takes. */
const PAGE_PART = 200;

/**
 * What the dialog offers for an alert about which another team should hear: its name, and the text and labels of its
 * row. A long text is cut before the labels, because they say which database or pod it is. Of a manual page it offers
 * only the text, since the new page has its own sender and target.
 * @param {Alert} alert
 * @param {AlertLine} line
 */
export function pageTextFor(alert, line) {
  if (isManualPage(alert.labels)) return shortenEnd(textsOf(alert).summary, MAX_PAGE_TEXT);
  const start = joinPresent([alert.name, line.text], ": ");
  const reserved = Math.min(line.text.length, PAGE_PART);
  const room = MAX_PAGE_TEXT - [...`${alert.name}: …`].length - reserved;
  const whole = start + pageLabelsText(line, line.text.length, room);
  if ([...whole].length <= MAX_PAGE_TEXT) return whole;
  const end = pageLabelsText(line, reserved, room);
  return shortenEnd(start, MAX_PAGE_TEXT - [...end].length) + end;
}

/**
 * The labels that the visible text does not contain, as far as they fit. Those of the line as other lists show it are
 * chosen first. It is too short for all, so the others follow, unless they only describe the exporter.
 * @param {AlertLine} line
 * @param {number} visible how many characters of the text the page has
 * @param {number} room in characters
 */
function pageLabelsText(line, visible, room) {
  const missing = line.labels.filter(({ end }) => end > visible);
  const wanted = unique([
    ...missing.filter((label) => label === line.subject),
    ...labelsAfter(line),
    ...missing.filter(({ name, value, isHost }) => isHost || !tellsOfSource(name, value, {})),
  ]);
  /** @param {LineLabel} label */
  const write = ({ name, value }) => `${name} ${shortenMiddle(value.replace(/\s+/g, " "), PAGE_PART)}`;
  let left = room - " ()".length;
  const chosen = wanted.filter((label) => {
    const length = write(label).length + ", ".length;
    if (length > left) return false;
    left -= length;
    return true;
  });
  const pairs = missing.filter((label) => chosen.includes(label)).map(write);
  // Not the dot of a row, which the basic alphabet of SMS lacks.
  return pairs.length > 0 ? ` (${pairs.join(", ")})` : "";
}

/**
 * @param {string} text
 * @param {number} maxLength in code points
 */
function shortenEnd(text, maxLength) {
  const letters = [...text];
  return letters.length > maxLength ? `${letters.slice(0, maxLength - 1).join("")}…` : text;
}

/**
 * One line for each person and time, such as "engineer-1 (call)" and "in 5 min, unless acknowledged".
 * @param {ApiPageOutlook} outlook
 * @param {number} time
 */
export function comingWakeUps({ forecast }, time) {
  const steps = Map.groupBy(forecast, (page) => JSON.stringify([page.member ?? page.receiver, page.at]));
  return [...steps.values()].map((pages) => {
    const [{ member, receiver, at, if: condition }] = pages;
    const media = unique(pages.map(({ medium, integration }) => medium ?? integration.split("[")[0]));
    const wait = Date.parse(at) - time;
    return {
      who: `${isolateText(member ?? receiver)} (${listWords(media)})`,
      when: joinPresent([
        // The answer is a moment old, and "in 14 min" would contradict a step after 15.
        wait < SECOND
          ? "at once"
          : `in ${formatDuration(wait > 90 * SECOND ? wait + 5 * SECOND : wait + SECOND / 2)}`,
        condition && `unless ${condition === "failed" ? "delivered" : "acknowledged"}`,
      ]),
    };
  });
}

/**
 * Whole sentences about what keeps the page from arriving as usual.
 * @param {ApiPageOutlook} outlook
 * @param {Calendar} calendar
 */
export function pageWarnings({ receiver, notOnCall, obstacles, forecast, onlyThisNode }, calendar) {
  const sentences = obstacles.map(({ type, cause, until }) => {
    const end = until ? ` until ${calendar.moment(until)}` : "";
    return {
      silence: `A silence${cause ? ` by ${isolateText(cause)}` : ""} mutes this page${end}.`,
      inhibition: `${cause ? `The alert ${isolateText(cause)}` : "Another alert"} inhibits this page while it fires.`,
      timeInterval: `The time interval ${isolateText(cause)} holds this page back${end}.`,
    }[type];
  });
  if (obstacles.some(({ outlastsPage }) => outlastsPage)) sentences.push("The page times out first.");
  if (notOnCall) sentences.unshift(`${receiver} is not on call now.`);
  if (forecast.length === 0) sentences.push("As things stand, nobody will be woken.");
  if (onlyThisNode) sentences.push("This node does not share alerts, so only it holds the page.");
  return sentences;
}

/** @param {ApiPage} page */
export function pageState({ state, acknowledgedBy, resolvedBy }) {
  return {
    pending: "Not delivered yet",
    failing: "Not delivered",
    delivered: "Delivered, not acknowledged yet",
    acknowledged: `Acknowledged by ${isolateText(acknowledgedBy)}`,
    resolved: resolvedBy ? `Resolved by ${isolateText(resolvedBy)}` : "Ended",
  }[state];
}
