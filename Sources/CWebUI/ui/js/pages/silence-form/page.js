// A silence is three answers: what, how long, why. The preview beside them shows what falls silent.

import { saveSilence, undoChanges } from "../../actions/write.js";
import { pageHead } from "../../components/content.js";
import { button, textButton } from "../../components/controls.js";
import { showToast } from "../../components/toast.js";
import { now } from "../../data/clock.js";
import { connection } from "../../data/connection.js";
import { address, hasNavigated, navigate } from "../../data/navigation.js";
import { calendar, changeSettings, settings } from "../../data/preferences.js";
import { store } from "../../data/store.js";
import { h } from "../../dom/h.js";
import { isPhone } from "../../dom/layout.js";
import { focusOn } from "../../dom/render.js";
import { SilenceDraft } from "../../model/silence-draft.js";
import { formatDuration } from "../../text/duration.js";
import { messageOf } from "../../text/words.js";
import { withSilence } from "../silences/lookup.js";
import { annotationFields, presetButtons, reasonFields, timeFields } from "./fields.js";
import { SilencePreview } from "./preview.js";
import { ScopeFields } from "./scope.js";

/** @implements {Page} */
export class SilenceFormPage {
  title = address.id ? "Edit silence" : "New silence";
  /** @type {SilenceDraft | undefined} */
  #draft = address.id ? undefined : SilenceDraft.fromLink(address.query, settings);
  /** @type {ScopeFields | undefined} */
  #scope;
  #preview = new SilencePreview();
  #wasSubmitted = false;
  #isSaving = false;
  #refusal = "";

  view() {
    if (!store.canWrite)
      return pageHead("This server is read-only", "Silences cannot be created or changed here.");
    if (this.#draft) return this.#form(this.#draft);
    return withSilence((silence) => {
      this.#draft = SilenceDraft.fromSilence(silence, settings);
      return this.#form(this.#draft);
    });
  }

  /** @param {SilenceDraft} draft */
  #form(draft) {
    draft.createdBy = store.server.user || draft.createdBy;
    const problems = this.#wasSubmitted ? draft.problems(now()) : {};
    const { from, to } = draft.period(now());
    /** @param {string} id */
    const field = (id) => ({
      id,
      "aria-invalid": id in problems,
      "aria-describedby": problems[id] && `${id}-problem`,
    });
    this.#scope ??= new ScopeFields(draft);
    const preview = this.#preview.view(draft);
    const [what, why] = [this.#scope.view(field), reasonFields(draft, field)];
    const [times, annotations] = [timeFields(draft, field), annotationFields(draft, field)];
    // On a phone, what is required comes before all else.
    const parts = isPhone()
      ? { What: what, "How long": presetButtons(draft), Why: why, More: [times, annotations] }
      : { What: what, "How long": [presetButtons(draft), times], Why: [why, annotations] };
    return [
      pageHead(draft.id ? "Edit silence" : "New silence"),
      h(
        "form.split",
        { novalidate: true, onsubmit: (event) => this.#submit(event, draft) },
        h(
          "div.form",
          this.#problemList(problems),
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
            h(
              "button.button.main",
              { disabled: this.#isSaving },
              !draft.id && to > from ? `Silence for ${formatDuration(to - from)}` : "Save",
            ),
            button("Cancel", cancelForm, { class: "bare" }),
            h("strong", this.#preview.summary),
            this.#preview.caution,
          ),
        ),
      ),
    ];
  }

  /** @param {Record<string, string>} problems */
  #problemList(problems) {
    const lines = Object.entries(problems).map(([id, text]) =>
      h(
        "p",
        { id: `${id}-problem` },
        textButton(text, () => focusOn(id)),
      ),
    );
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
    if (Object.keys(draft.problems(now())).length === 0) {
      this.#isSaving = true;
      this.#refusal = await save(draft).then(() => "", messageOf);
      this.#isSaving = false;
    }
    focusOn("problems");
  }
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
  const { id, undo } = await saveSilence(silence);
  if (!draft.id) changeSettings({ creator: silence.createdBy });
  await connection.refresh();
  navigate(`#/silences/${id}`, { replace: true });
  showToast(`Silenced until ${calendar.moment(silence.endsAt)}`, () => undoChanges([undo]));
}
