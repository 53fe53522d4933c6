// Says why the interface has not started. This is a classic script that runs after main.js, in old syntax, because it
// must also run in a browser that cannot parse the modules.

/** @param {string} id a paragraph of index.html */
function showStartProblem(id) {
  /** @type {HTMLElement} */ (document.getElementById("app")).hidden = true;
  /** @type {HTMLElement} */ (document.getElementById(id)).hidden = false;
}

/** The newest features that the scripts and the styles use. */
function isCurrentBrowser() {
  return (
    "groupBy" in Map &&
    "groupBy" in Object &&
    "toSorted" in Array.prototype &&
    "canParse" in URL &&
    "timeout" in AbortSignal &&
    CSS.supports("color", "light-dark(red, blue)")
  );
}

/** @param {ErrorEvent} event */
function explainStartError(event) {
  if (event.error instanceof SyntaxError) showStartProblem("too-old");
}

function explainFailedStart() {
  if (!document.querySelector("#main, #app[hidden]")) showStartProblem("not-loaded");
}

/** The error of main.js came before this script. Adding the module again repeats the error, but not the request. */
function findStartError() {
  const again = document.createElement("script");
  again.type = "module";
  again.src = /** @type {HTMLScriptElement} */ (document.querySelector("script[type=module]")).src;
  again.onload = explainFailedStart;
  again.onerror = explainFailedStart;
  addEventListener("error", explainStartError);
  document.head.appendChild(again);
}

if (!isCurrentBrowser()) showStartProblem("too-old");
else if (!document.getElementById("main")) findStartError();
