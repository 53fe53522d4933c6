// Paging a schedule or a person by hand.

import { bindText, labelled } from "../components/controls.js";
import { openDialog } from "../components/dialog.js";
import { followPage, pageOutlook, pagePollCount } from "../components/page-status.js";
import { connection } from "../data/connection.js";
import { API_OWN, getJson, HttpError, postJson } from "../data/http.js";
import { serverUrl } from "../data/navigation.js";
import { changeSettings } from "../data/preferences.js";
import { Query } from "../data/query.js";
import { store } from "../data/store.js";
import { h } from "../dom/h.js";
import { unique } from "../model/collections.js";
import { MAX_PAGE_TEXT, pageTextFor } from "../model/manual-page.js";
import { capitalize, messageOf } from "../text/words.js";

/** @typedef {{receiver: string, outlook?: ApiPageOutlook, problem?: string, isRefused?: boolean}} PagePreview */

/** @param {string} receiver */
export const pageSchedule = (receiver) => openPageDialog("Send a page", { receiver, summary: "", link: "" });

/** @param {Alert} alert */
export function pageAboutAlert(alert) {
  const summary = pageTextFor(alert, store.lines.lineOf(alert));
  openPageDialog("Page another team", { receiver: "", summary, link: `${serverUrl}#/alert/${alert.id}` });
}

/**
 * It says whom it wakes before it is sent, because a page cannot be undone.
 * @param {string} title
 * @param {{receiver: string, summary: string, link: string}} form the receiver may be empty
 */
function openPageDialog(title, form) {
  /** @type {Query<null, ApiOnCall[]>} */
  const schedules = new Query(() => getJson(`${API_OWN}/oncall`));
  /** @type {Query<[string, number], PagePreview>} */
  const previews = new Query(([receiver]) => previewPage(receiver));
  const currentPreview = () => (previews.latest?.receiver === form.receiver ? previews.latest : undefined);
  const author = { name: "", isAsked: !store.user };
  /** By the content, so that a retry after a lost answer pages once, and a corrected text is a new page. */
  const requestIds = new Map();
  openDialog({
    title,
    action: "Page",
    waits: true,
    isBlocked: () => Boolean(currentPreview()?.isRefused),
    content: () => {
      if (form.receiver) previews.read([form.receiver, pagePollCount()]);
      const length = [...form.summary].length;
      return [
        targetField(schedules, form),
        labelled(
          "What is wrong",
          h("textarea.field", {
            rows: 5,
            autofocus: Boolean(form.receiver),
            required: true,
            ...bindText(form, "summary"),
          }),
        ),
        length > MAX_PAGE_TEXT - 100 &&
          h(
            "p.small",
            { class: length > MAX_PAGE_TEXT ? "bad" : "faint" },
            `${length} of ${MAX_PAGE_TEXT} characters`,
          ),
        labelled("Link (optional)", h("input.field", { type: "url", ...bindText(form, "link") })),
        author.isAsked &&
          labelled("Your name", h("input.field", { required: true, ...bindText(author, "name") })),
        form.receiver && previewNote(currentPreview()),
      ];
    },
    async submit() {
      if (author.isAsked) changeSettings({ creator: author.name.trim() });
      const content = JSON.stringify(form);
      if (!requestIds.has(content))
        requestIds.set(content, crypto.getRandomValues(new Uint32Array(4)).join("-"));
      const body = { ...form, requestID: requestIds.get(content), createdBy: store.user };
      /** @type {ApiPage} */
      const page = await postJson(`${API_OWN}/pages`, body);
      connection.refresh();
      // After this dialog has closed, so that the focus returns to the button.
      setTimeout(() => followPage(page.id, page));
    },
  });
}

/**
 * @param {Query<null, ApiOnCall[]>} schedules
 * @param {{receiver: string}} form
 */
function targetField(schedules, form) {
  const onCall = new Map(
    (schedules.read(null) ?? []).map(({ receiver, shifts }) => [receiver, shifts[0].member]),
  );
  const people = store.implicitRoutes
    .filter(({ integrations }) => integrations.length > 0)
    .map(({ receiver }) => receiver);
  const others = unique([...store.implicitRoutes.map(({ receiver }) => receiver), form.receiver]).filter(
    (name) => name && !people.includes(name),
  );
  /** @param {string} name */
  const option = (name) =>
    h(
      "option",
      { key: name, value: name, selected: name === form.receiver },
      onCall.has(name) ? `${name} (${onCall.get(name)})` : name,
    );
  return [
    labelled(
      "Schedule or person",
      h(
        "select.field",
        { "aria-label": "Schedule or person", required: true, ...bindText(form, "receiver") },
        h("option", { value: "" }, "Choose…"),
        others.length > 0 && h("optgroup", { label: "Schedules" }, others.map(option)),
        people.length > 0 && h("optgroup", { label: "People" }, people.map(option)),
      ),
    ),
    schedules.error && h("p.bad", schedules.error),
  ];
}

/**
 * @param {string} receiver
 * @returns {Promise<PagePreview>}
 */
async function previewPage(receiver) {
  try {
    return { receiver, outlook: await getJson(`${API_OWN}/pages/preview`, { receiver }) };
  } catch (error) {
    const reason = capitalize(messageOf(error)).replace(/\.?$/, ".");
    if (error instanceof HttpError && [404, 409].includes(error.status))
      return { receiver, problem: reason, isRefused: true };
    // A lost request must not keep anybody from paging.
    return { receiver, problem: `It is not known who will be woken. ${reason}` };
  }
}

/** @param {PagePreview | undefined} preview */
function previewNote(preview) {
  if (preview?.outlook) return pageOutlook(preview.outlook, "This wakes");
  return preview
    ? h("p.page-warning", { role: "status" }, preview.problem)
    : h("p.soft", "Finding out who is woken…");
}
