// The steps of a route and the integrations with `after`, as one order in time.

import { SECOND } from "../text/duration.js";
import { unique } from "./collections.js";

/**
 * Stages that follow a failure come last, since their time counts from that failure.
 * @param {ApiChain} route
 * @param {Map<string, ApiChainReceiver>} receivers
 * @param {Map<string, string>} onCall the participant who has the shift, by on-call receiver
 * @returns {ChainStage[]}
 */
export function stagesOf({ receiver, steps }, receivers, onCall) {
  const notified = [{ receiver, after: 0, if: "" }, ...steps].flatMap((step) => {
    const name = onCall.get(step.receiver) ?? step.receiver;
    const via = onCall.has(step.receiver) ? step.receiver : "";
    const integrations = receivers.get(name)?.integrations ?? [];
    const delays = integrations.length > 0 ? unique(integrations.map(({ after }) => after)) : [0];
    return delays.map((delay) => ({
      after: (step.after + delay) * SECOND,
      ifFailed: step.if === "failed",
      recipient: { name, via, ways: unique(integrations.filter(({ after }) => after === delay).map(wayOf)) },
    }));
  });
  notified.sort((a, b) => Number(a.ifFailed) - Number(b.ifFailed) || a.after - b.after);
  return [...Map.groupBy(notified, ({ after, ifFailed }) => `${after} ${ifFailed}`).values()].map((all) => ({
    after: all[0].after,
    ifFailed: all[0].ifFailed,
    recipients: all.map(({ recipient }) => recipient),
  }));
}

/** @param {ApiChainReceiver["integrations"][number]} integration */
const wayOf = ({ name, medium, ackButton }) => medium ?? (ackButton ? `${name} with a button` : name);
