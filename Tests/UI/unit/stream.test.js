// The windows of a browser agree on one stream.

import { deepEqual } from "node:assert/strict";
import { test } from "node:test";
import { SharedStream } from "../../../Sources/CWebUI/ui/js/data/shared-stream.js";

/** Windows on one channel, whose messages wait until `deliver` is called. */
class Browser {
  /** @type {Set<{onmessage: ((event: MessageEvent) => void) | null}>} */
  channels = new Set();
  /** @type {Set<{send: (topic: string, revision?: string) => void, fail: () => void}>} */
  streams = new Set();
  /** @type {(() => void)[]} */
  #messages = [];

  openWindow() {
    /** @type {string[]} */
    const heard = [];
    const channel = {
      /** @type {((event: MessageEvent) => void) | null} */
      onmessage: null,
      close: () => void this.channels.delete(channel),
      /** @param {unknown} data */
      postMessage: (data) => {
        for (const other of this.channels)
          if (other !== channel)
            this.#messages.push(
              () => this.channels.has(other) && other.onmessage?.(new MessageEvent("message", { data })),
            );
      },
    };
    this.channels.add(channel);
    const stream = new SharedStream(
      channel,
      (send, fail) => {
        const open = { send, fail };
        this.streams.add(open);
        return () => this.streams.delete(open);
      },
      (topic, revision) => heard.push(`${topic} ${revision}`),
      () => {
        heard.push("failed");
        stream.close();
      },
    );
    return { stream, heard, channel };
  }

  deliver() {
    while (this.#messages.length) this.#messages.shift()?.();
  }

  /** @param {string} revision */
  announce(revision) {
    for (const { send } of this.streams) send("alerts", revision);
    this.deliver();
  }
}

test("windows that open together end with one stream, and a later one hears the last revision", ({
  mock,
}) => {
  mock.timers.enable({ apis: ["setTimeout"] });
  const browser = new Browser();
  const windows = Array.from({ length: 6 }, () => browser.openWindow());
  mock.timers.tick(300);
  browser.deliver();
  browser.announce("1");
  windows.push(browser.openWindow());
  browser.deliver();
  deepEqual(browser.streams.size, 1);
  deepEqual(
    windows.map(({ heard }) => heard),
    new Array(7).fill(["alerts 1"]),
  );
});

for (const [ending, wait] of Object.entries({ closes: 300, crashes: 18_000 })) {
  test(`another window takes over from one that ${ending}`, ({ mock }) => {
    mock.timers.enable({ apis: ["setTimeout"] });
    const browser = new Browser();
    const first = browser.openWindow();
    mock.timers.tick(300);
    const second = browser.openWindow();
    browser.deliver();
    if (ending === "closes") first.stream.close();
    first.channel.close();
    browser.streams.clear();
    browser.deliver();
    mock.timers.tick(wait);
    browser.announce("2");
    deepEqual(second.heard, ["alerts 2"]);
  });
}

test("a failed stream is tried by one more window, and then all give up", ({ mock }) => {
  mock.timers.enable({ apis: ["setTimeout"] });
  const browser = new Browser();
  const windows = Array.from({ length: 4 }, () => browser.openWindow());
  const failed = [1, 2].map(() => {
    mock.timers.tick(300);
    browser.deliver();
    for (const { fail } of [...browser.streams]) fail();
    browser.deliver();
    return windows.filter(({ heard }) => heard.includes("failed")).length;
  });
  deepEqual(failed, [1, 4]);
});
