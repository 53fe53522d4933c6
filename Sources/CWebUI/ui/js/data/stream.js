// The server's announcements of changes.

import { SECOND } from "../text/duration.js";
import { API_OWN } from "./http.js";
import { serverUrl } from "./navigation.js";
import { SharedStream } from "./shared-stream.js";

const EVENTS = ["alerts", "silences", "status", "notifications", "heartbeat"];
/** The server speaks at once. If nothing arrives, a proxy buffers the stream. */
const FIRST_EVENT_WITHIN = 5 * SECOND;
/** More than two heartbeats. */
const NEXT_EVENT_WITHIN = 35 * SECOND;

/**
 * Returns a function that closes the stream.
 * @param {(topic: string, revision?: string) => void} onEvent
 * @param {() => void} onFailure
 */
export function openStream(onEvent, onFailure) {
  const stream = new SharedStream(new BroadcastChannel(serverUrl), listenToServer, onEvent, onFailure);
  return () => stream.close();
}

/**
 * @param {(topic: string, revision?: string) => void} onEvent
 * @param {() => void} onFailure
 */
function listenToServer(onEvent, onFailure) {
  const source = new EventSource(`${API_OWN}/stream`);
  let deadline = setTimeout(onFailure, FIRST_EVENT_WITHIN);
  source.onerror = onFailure;
  for (const topic of EVENTS) {
    source.addEventListener(topic, ({ data }) => {
      clearTimeout(deadline);
      deadline = setTimeout(onFailure, NEXT_EVENT_WITHIN);
      onEvent(topic, JSON.parse(data).revision);
    });
  }
  return () => {
    clearTimeout(deadline);
    source.close();
  };
}
