// A silence is three answers: what, how long, why. The preview beside them shows what falls silent.

import { saveSilence, undoChanges } from "../../actions/write.js";
import { pageHead } from "../../components/content.js";
import { button, textButton } from "../../components/controls.js";
import { occurrenceNote } from "../../components/occurrence.js";
import { showToast } from "../../components/toast.js";
import { now } from "../../data/clock.js";
import { connection } from "../../data/connection.js";
import { address, hasNavigated, navigate } from "../../data/navigation.js";
import { calendar, changeSettings, settings } from "../../data/preferences.js";
import { store } from "../../data/store.js";
import { h } from "../../dom/h.js";
import { isTouch } from "../../dom/layout.js";
import { focusOn, focusWhenDrawn } from "../../dom/render.js";
import { SilenceDraft } from "../../model/silence-draft.js";
import { longestDuration } from "../../model/silence-policy.js";
import { isoTime } from "../../text/calendar.js";
import { formatDuration, SECOND } from "../../text/duration.js";
import { messageOf } from "../../text/words.js";
import { withSilence } from "../silences/lookup.js";
import { annotationFields, presetButtons, reasonFields, timeFields } from "./fields.js";
import { bareNameChoices } from "./matchers.js";
import { SilencePreview } from "./preview.js";
import { objectionNotes, objectionsTo, obstaclesTo } from "./rules.js";
import { ScopeFields } from "./scope.js";

/** @implements {Page} */
export class SilenceFormPage {
  title = address.id ? "Edit silence" : "New silence";
  /** @type {SilenceDraft | undefined} */
  #draft;
  /** @type {ScopeFields | undefined} */
  #scope;
  #preview = new SilencePreview();
  #wasSubmitted = false;
  #isSaving = false;
  #refusal = "";

  view() {
    if (store.server.readOnly)
      return pageHead("This server is read-only", "Silences cannot be created or changed here.");
    if (!store.canWrite) return pageHead(this.title, store.permission.explanation);
    if (!address.id) this.#draft ??= SilenceDraft.fromLink(address.query, settingsWithinPolicy());
    if (this.#draft) return this.#form(this.#draft);
    return withSilence((silence) => {
      if (!store.canChange([silence])) return pageHead(this.title, store.permission.explanation);
      this.#draft = SilenceDraft.fromSilence(silence, settingsWithinPolicy());
      return this.#form(this.#draft);
    });
  }

  /** @param {SilenceDraft} draft */
  #form(draft) {
    draft.createdBy = store.server.user || draft.createdBy;
    const problems = this.#wasSubmitted ? obstaclesTo(draft) : {};
    /** @param {string} id */
    const field = (id) => ({
      id,
      "aria-invalid": id in problems,
      "aria-describedby": problems[id] && `${id}-problem`,
    });
    // A recreated silence has no `draft.id` either, but its comment is filled in, as in an edit.
    const isNew = !address.id;
    // Only the comment is left to write. On a touch screen, its keyboard would cover what is silenced.
    if (!this.#scope && isNew && draft.matchers.length > 0 && !isTouch()) focusWhenDrawn("comment");
    this.#scope ??= new ScopeFields(draft);
    const preview = this.#preview.view(draft);
    const objections = objectionsTo(draft);
    const what = [this.#scope.view(field), objectionNotes(objections, "matchers")];
    const howLong = [presetButtons(draft), objectionNotes(objections, "duration")];
    const why = reasonFields(draft, field, objectionNotes(objections, "comment"));
    const [times, annotations] = [timeFields(draft, field), annotationFields(draft, field)];
    // Below the times, the comment that a new silence requires would be outside a small laptop's window.
    const parts = isNew
      ? { What: what, "How long": howLong, Why: why, More: [times, annotations] }
      : { What: what, "How long": [howLong, times], Why: [why, annotations] };
    const edited = store.silencesById.get(draft.id ?? "");
    return [
      pageHead(draft.id ? "Edit silence" : "New silence"),
      h(
        "form.split",
        { novalidate: true, onsubmit: (event) => this.#submit(event, draft) },
        h(
          "div.form",
          edited && occurrenceNote([edited], "This changes"),
          this.#problemList(problems, draft),
          Object.entries(parts).map(([legend, fields]) =>
            h("fieldset", h("legend", legend), h("div.stack", fields)),
          ),
        ),
        h(
          "section.panel.result",
          { "aria-label": "Preview" },
          preview,
          h(
            "div.actions.submit",
            h("button.button.main", { disabled: this.#isSaving }, saveLabel(draft)),
            button("Cancel", cancelForm, { class: "bare" }),
            h("strong", this.#preview.summary),
            this.#preview.caution,
            this.#preview.note && h("p.recent-note", { role: "status" }, this.#preview.note),
          ),
        ),
      ),
    ];
  }

  /**
   * @param {Record<string, string>} problems
   * @param {SilenceDraft} draft
   */
  #problemList(problems, draft) {
    const lines = Object.entries(problems).map(([id, text]) => [
      h(
        "p",
        { id: `${id}-problem` },
        textButton(text, () => focusOn(id)),
      ),
      id === "matchers" && bareNameChoices(draft),
    ]);
    return (
      (lines.length > 0 || this.#refusal) &&
      h(
        "div.problems",
        { id: "problems", role: "alert", tabindex: -1 },
        h("strong", "The silence was not saved"),
        h("p", this.#refusal),
        lines,
      )
    );
  }

  /**
   * @param {Event} event
   * @param {SilenceDraft} draft
   */
  async #submit(event, draft) {
    event.preventDefault();
    this.#wasSubmitted = true;
    this.#refusal = "";
    if (Object.keys(obstaclesTo(draft)).length === 0) {
      this.#isSaving = true;
      this.#refusal = await save(draft).then(() => "", messageOf);
      this.#isSaving = false;
    }
    focusOn("problems");
  }
}

/** The form does not begin with a duration that the policy refuses. */
const settingsWithinPolicy = () => ({
  ...settings,
  silenceDuration: Math.min(settings.silenceDuration, longestDuration(store.policy) / SECOND),
});

/**
 * " from Sat 02:00" for a silence that starts later, so that a wrong start is seen.
 * @param {SilenceDraft} draft
 */
function laterStart(draft) {
  const time = now();
  const { from } = draft.period(time);
  return from > time ? ` from ${calendar.moment(from)}` : "";
}

/** @param {SilenceDraft} draft */
function saveLabel(draft) {
  const { from, to } = draft.period(now());
  if (!(to > from)) return "Save";
  if (draft.id) return laterStart(draft) ? `Save, to silence${laterStart(draft)}` : "Save";
  return `Silence for ${formatDuration(to - from)}${laterStart(draft)}`;
}

function cancelForm() {
  if (hasNavigated) history.back();
  else navigate(`#/silences/${address.id}`);
}

/** @param {SilenceDraft} draft */
async function save(draft) {
  if (draft.id) await connection.refresh();
  if (draft.id && !store.silencesById.has(draft.id)) {
    Object.assign(draft, { id: undefined, start: null });
    throw new Error("It has expired meanwhile. Save again to create a new silence in its place.");
  }
  const silence = draft.toApi(now());
  const latest = store.latestEndOf({ startsAt: Date.parse(silence.startsAt), matchers: draft.matchers });
  // The longest duration, chosen for a silence that has begun, must not fail on a difference of the clocks.
  if (typeof draft.end === "string") silence.endsAt = isoTime(Math.min(Date.parse(silence.endsAt), latest));
  const isOccurrence = store.nextOccurrence(store.silencesById.get(draft.id ?? ""));
  const { id, undo } = await saveSilence(silence);
  if (!draft.id) changeSettings({ creator: silence.createdBy });
  await connection.refresh();
  navigate(`#/silences/${id}`, { replace: true });
  const done = laterStart(draft)
    ? `Will be silenced from ${calendar.span({ from: Date.parse(silence.startsAt), to: Date.parse(silence.endsAt) })}`
    : `Silenced until ${calendar.moment(silence.endsAt)}`;
  showToast(isOccurrence ? `${done} (only this occurrence)` : done, () => undoChanges([undo]));
}
