// Importing ordinary silences.

import { askForText, openDialog } from "../components/dialog.js";
import { showToast } from "../components/toast.js";
import { now } from "../data/clock.js";
import { connection } from "../data/connection.js";
import { HttpError } from "../data/http.js";
import { h } from "../dom/h.js";
import { parseSilences, planImport } from "../model/silence.js";
import { formatNumber, joinPresent, listWords, messageOf, plural } from "../text/words.js";
import { createSilence, undoChanges } from "./write.js";

/** @typedef {ReturnType<typeof planImport>} ImportPlan */

const MAX_LISTED_REJECTIONS = 10;

export function importSilences() {
  askForText(
    {
      title: "Import silences",
      label: "JSON from an export or from amtool",
      action: "Import",
      type: "lines",
    },
    (text) => runImport(planImport(parseSilences(text), now())),
  );
}

/** @param {ImportPlan} plan */
async function runImport({ ordinary, expired, overrides, acknowledgements }) {
  const { undos, rejections, interruption } = await postImported(ordinary);
  await connection.refresh();
  const title = joinPresent([
    `${plural(undos.length, "silence")} imported`,
    expired && `${formatNumber(expired)} expired left out`,
  ]);
  const undo = undos.length > 0 ? () => undoChanges(undos) : undefined;
  const notes = [
    interruption && h("p.bad", interruption),
    overrides + acknowledgements > 0 && amtoolNote(overrides, acknowledgements),
    rejections.length > 0 && rejectionList(rejections),
  ].filter(Boolean);
  // If something is missing, use a dialog, because a toast disappears after ten seconds.
  if (notes.length === 0) showToast(title, undo);
  else openDialog({ title, content: () => notes, other: undo && { label: "Undo", action: undo } });
}

/**
 * Continues after a rejection. Stops if the connection or the session is lost, because each further request would
 * fail too, perhaps only after its timeout.
 * @param {ImportPlan["ordinary"]} entries
 */
async function postImported(entries) {
  /** @type {import("./write.js").Undo[]} */
  const undos = [];
  /** @type {string[]} */
  const rejections = [];
  for (const [index, { name, silence }] of entries.entries()) {
    try {
      undos.push(await createSilence(silence));
    } catch (error) {
      if (!(error instanceof HttpError)) {
        const interruption = `Stopped with ${plural(entries.length - index, "silence")} left. ${messageOf(error)}`;
        return { undos, rejections, interruption };
      }
      rejections.push(`${name}: ${error.message}`);
    }
  }
  return { undos, rejections, interruption: "" };
}

/**
 * @param {number} overrides
 * @param {number} acknowledgements
 */
function amtoolNote(overrides, acknowledgements) {
  const counts = [
    overrides > 0 ? plural(overrides, "override") : "",
    acknowledgements > 0 ? plural(acknowledgements, "acknowledgement") : "",
  ].filter(Boolean);
  return h(
    "p.page-warning",
    `${listWords(counts)} left out. To import ${overrides + acknowledgements > 1 ? "them" : "it"}, run `,
    h("code", "amtool silence import"),
    " with the same file.",
  );
}

/** @param {string[]} rejections */
function rejectionList(rejections) {
  const hidden = rejections.length - MAX_LISTED_REJECTIONS;
  return [
    h("p.bad", `${plural(rejections.length, "silence")} rejected`),
    h(
      "ul.stack",
      rejections.slice(0, MAX_LISTED_REJECTIONS).map((text) => h("li.small", text)),
      hidden > 0 && h("li.small.soft", `and ${formatNumber(hidden)} more`),
    ),
  ];
}
