// What surrounds every page, including the title and the icon of the browser's tab.

import { toastView } from "../components/toast.js";
import { connection } from "../data/connection.js";
import { address, serverUrl } from "../data/navigation.js";
import { store } from "../data/store.js";
import { h } from "../dom/h.js";
import { elementById } from "../dom/layout.js";
import { redraw } from "../dom/render.js";
import { memoize } from "../model/collections.js";
import { banners } from "./banners.js";
import { topBar } from "./bar.js";
import { currentPage } from "./router.js";

let mayDrawIcon = false;

/** The icon with the count is a `data:` URL, which an operator's content security policy may forbid. */
export async function checkIconPolicy() {
  const response = await fetch(serverUrl).catch(() => null);
  const policies = response?.headers.get("Content-Security-Policy")?.split(",") ?? [];
  mayDrawIcon = policies.every(
    (policy) =>
      (/img-src[^;]*/.exec(policy) ?? /default-src[^;]*/.exec(policy))?.[0].includes("data:") ?? true,
  );
  redraw();
}

export function frameView() {
  const page = currentPage();
  const isBoard = address.page === "board" && store.isLoaded;
  updateTab(page.title);
  return [
    !isBoard && [topBar(), banners(address.page === "receiver")],
    h(
      "main",
      { key: address.page, id: "main", tabindex: -1, class: [connection.outage && !isBoard && "stale"] },
      page.view(),
    ),
    h("div", { role: "status" }, toastView()),
  ];
}

/** @param {string} pageTitle */
function updateTab(pageTitle) {
  const { firing } = store;
  const title = `${firing.length ? `(${firing.length}) ` : ""}${pageTitle} · AMServer`;
  if (document.title !== title) document.title = title;
  if (mayDrawIcon) setTabIcon(firing.length, firing[0]?.severity.level);
}

const setTabIcon = memoize((/** @type {number} */ count, /** @type {string} */ level) => {
  const color =
    { critical: "#c4170c", error: "#b84300", warning: "#8a5a00", info: "#1f5fae" }[level] ?? "#5f6a64";
  const svg = `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 16 16">
    <rect width="16" height="16" rx="4" fill="${color}"/>
    <text x="8" y="12" fill="#fff" text-anchor="middle" font-family="sans-serif" font-weight="bold"
      font-size="${count > 99 ? 8 : 11}">${count > 99 ? "99+" : count}</text></svg>`;
  elementById("tab-icon").setAttribute("href", `data:image/svg+xml,${encodeURIComponent(svg)}`);
});
