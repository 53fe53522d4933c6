// Requests to the server. URLs are relative, so the page works under any prefix.

import { withQuery } from "../model/address.js";
import { SECOND } from "../text/duration.js";
import { joinPresent } from "../text/words.js";
import { readJson } from "./json.js";
import { isInForeignFrame, serverUrl } from "./navigation.js";

export const API_V2 = "api/v2";
export const API_OWN = "api/amserver/v1";

const TIMEOUT = 30 * SECOND;
const SIGN_IN = "Your session may have ended: sign in again.";

/** What answers wants a login, which only loading the page anew can lead to. */
export class SessionError extends Error {
  /** @param {string} observed what has happened, as a sentence */
  constructor(observed) {
    super(`${observed} ${SIGN_IN}`);
  }
}

export class HttpError extends Error {
  /**
   * @param {number} status
   * @param {string} message
   */
  constructor(status, message) {
    super(message);
    this.status = status;
  }
}

/**
 * Throws an error in words for people unless the request succeeded.
 * @param {string} url
 * @param {RequestInit} [options]
 */
export async function request(url, options) {
  // Another site can fill in a form through its link, and disguise the button that sends it.
  if (isInForeignFrame && options?.method)
    throw new Error("Changes are not possible inside another site. Open this page in a new tab.");
  return sendRequest(url, options);
}

/**
 * @param {string} url
 * @param {RequestInit} [options]
 */
async function sendRequest(url, options) {
  // The address of a wall board may contain a password, and `fetch` refuses URLs that inherit it.
  const response = await fetch(serverUrl + url, {
    redirect: "manual",
    signal: AbortSignal.timeout(TIMEOUT),
    ...options,
  }).catch((error) => {
    throw new Error(
      error.name === "TimeoutError" ? "The server took too long to answer." : "The server cannot be reached.",
    );
  });
  if (response.type === "opaqueredirect") throw new SessionError("The request was redirected.");
  if (response.status === 304) return response;
  if (!response.ok) throw await refusal(response);
  if (response.headers.get("Content-Type")?.includes("html"))
    throw new SessionError("A web page came instead of data.");
  return response;
}

/**
 * @param {string} path
 * @param {QueryValues} query
 */
export const getJson = async (path, query = {}) => readJson(await request(withQuery(path, query)));

/**
 * @param {string} path
 * @param {object} body
 */
export const postJson = async (path, body) => readJson(await request(path, jsonPost(body)));

/**
 * A POST that changes nothing, such as a preview.
 * @param {string} path
 * @param {object} body
 */
export const queryJson = async (path, body) => readJson(await sendRequest(path, jsonPost(body)));

/** @param {object} body */
function jsonPost(body) {
  return { method: "POST", headers: { "Content-Type": "application/json" }, body: JSON.stringify(body) };
}

/**
 * For `catch`: turns "not found" into null.
 * @param {unknown} error
 */
export function nullIfMissing(error) {
  if (error instanceof HttpError && error.status === 404) return null;
  throw error;
}

/** @param {Response} response */
async function refusal(response) {
  const body = await response.json().catch(() => null);
  const reason = typeof body === "string" ? body : body?.message;
  const status = `The server answered ${joinPresent([response.status, response.statusText], " ")}.`;
  // The server gives a reason with each 403 of its own. One without a reason is a proxy's.
  if (response.status === 401 || (response.status === 403 && !reason))
    return new SessionError(reason ? reason.replace(/\.?$/, ".") : status);
  return new HttpError(response.status, reason || status);
}
