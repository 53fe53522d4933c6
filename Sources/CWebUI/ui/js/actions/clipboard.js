// Hands text to the user.

import { showToast } from "../components/toast.js";

/**
 * @param {string} what
 * @param {string} text
 */
export async function copyText(what, text) {
  try {
    await navigator.clipboard.writeText(text);
    showToast(`${what} copied`);
  } catch {
    showToast(copyByCommand(text) ? `${what} copied` : "The browser does not allow copying");
  }
}

/**
 * Pages on plain HTTP have no `navigator.clipboard`.
 * @param {string} text
 */
function copyByCommand(text) {
  /** @param {ClipboardEvent} event */
  const fill = (event) => {
    event.clipboardData?.setData("text/plain", text);
    event.preventDefault();
  };
  document.addEventListener("copy", fill);
  const succeeded = document.execCommand("copy");
  document.removeEventListener("copy", fill);
  return succeeded;
}

/**
 * @param {Record<string, () => string>} formats
 * @returns {MenuItem[]}
 */
export function copyMenu(formats) {
  return Object.entries(formats).map(([label, write]) => ({ label, action: () => copyText(label, write()) }));
}

/**
 * @param {string} name
 * @param {string} json
 */
export function downloadJson(name, json) {
  const href = URL.createObjectURL(new Blob([json], { type: "application/json" }));
  Object.assign(document.createElement("a"), { href, download: name }).click();
  URL.revokeObjectURL(href);
}
