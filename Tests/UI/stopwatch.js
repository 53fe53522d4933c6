// Runs in the page before its own scripts, and takes the times that bench.py reports.

/**
 * Resolves with the time at which the next frame has been drawn.
 * @returns {Promise<number>}
 */
const nextFrame = () =>
  new Promise((resolve) => requestAnimationFrame(() => setTimeout(() => resolve(performance.now()))));

/** @param {() => unknown} condition */
async function drawnWhen(condition) {
  await new Promise((resolve, reject) => {
    setTimeout(reject, 60_000, new Error(`Not drawn within a minute: ${condition}`));
    const observer = new MutationObserver(() => condition() && resolve(observer.disconnect()));
    observer.observe(document, { childList: true, characterData: true, subtree: true });
  });
  return nextFrame();
}

const stopwatch = {
  firstRow: drawnWhen(() => document.querySelector(".row, .silence")),
  lastKey: Promise.resolve(0),
  textDrawn: Promise.resolve(0),

  /** @param {string} text */
  awaitText(text) {
    this.textDrawn = drawnWhen(() => document.body.textContent?.includes(text));
  },

  /** When the largest answer had arrived. */
  answerEnd() {
    const entries = /** @type {PerformanceResourceTiming[]} */ (performance.getEntriesByType("resource"));
    return entries.reduce((a, b) => (b.decodedBodySize > a.decodedBodySize ? b : a)).responseEnd;
  },

  /** Scrolls for 120 frames. Returns the number of tasks over 50 ms and the most elements. */
  async scroll() {
    let longTasks = 0;
    let elements = 0;
    new PerformanceObserver((list) => {
      longTasks += list.getEntries().length;
    }).observe({ type: "longtask" });
    for (let frame = 0; frame < 120; frame++) {
      scrollBy(0, 200);
      await nextFrame();
      elements = Math.max(elements, document.querySelectorAll("*").length);
    }
    scrollTo(0, 0);
    return [longTasks, elements];
  },
};

// Typing sends both events, and the time runs from the first to the frame after the second.
let keyDownAt = 0;
for (const type of ["keydown", "input"]) {
  addEventListener(type, ({ timeStamp }) => {
    if (type === "keydown") keyDownAt = timeStamp;
    stopwatch.lastKey = nextFrame().then((time) => time - keyDownAt);
  });
}
Object.assign(window, { stopwatch });
