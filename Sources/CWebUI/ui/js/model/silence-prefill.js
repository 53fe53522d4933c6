// The links to the silence form that start from alerts, and the form's choices for them.

import { labelsTest, sortMatchers, writeSelector } from "../filter/matcher.js";
import { withQuery } from "./address.js";
import { unique } from "./collections.js";
import { leadingGroup, membersOf } from "./groups.js";
import { coveringMatchers } from "./selectors.js";
import { matcherBreaches } from "./silence-policy.js";
import { areSameMatchers } from "./silence-scope.js";

/**
 * @param {{matchers: Matcher[]}} scope one of the choices for the alert
 * @param {Alert} alert
 */
export const choiceLink = ({ matchers }, alert) =>
  withQuery("#/silences/new", { filter: writeSelector(matchers), alert: alert.id });

export class SilencePrefill {
  #data;
  #narrowLabels;

  /**
   * @param {{alerts: Alert[], routes: ApiRoute[], policy: ApiSilencePolicy,
   *   permission: import("./permission.js").Permission}} data
   * @param {string[]} narrowLabels those that begin turned off
   */
  constructor(data, narrowLabels) {
    this.#data = data;
    this.#narrowLabels = narrowLabels;
  }

  /**
   * The form's choices for a silence that starts from an alert.
   * @param {Alert} alert
   * @param {Alert[]} members those of its group that the choice "Its group" is for
   */
  choices(alert, members = this.#groupOf(alert)) {
    const { permission, routes, policy, alerts } = this.#data;
    return permission.choices(
      unique([alert, ...members]),
      routes,
      (matchers) => matcherBreaches(policy, matchers, alerts).length === 0,
    );
  }

  /**
   * The choices for a form that opens with these matchers. A group's button names only the alerts that were listed,
   * such as not the silenced ones, and then "Its group" stands for these too.
   * @param {Alert} alert
   * @param {Matcher[]} matchers
   */
  choicesOfLink(alert, matchers) {
    const matches = labelsTest(matchers);
    const listed = this.choices(
      alert,
      this.#groupOf(alert).filter(({ labels }) => matches(labels)),
    );
    const isOfButton = listed.some((one) => one.id === "group" && areSameMatchers(one.matchers, matchers));
    return isOfButton ? listed : this.choices(alert);
  }

  /**
   * For these alerts, as far as the user may silence them. For one alert, the form offers wider choices too.
   * @param {Alert[]} wanted at least one of them is the user's own
   */
  selectionLink(wanted) {
    const { permission } = this.#data;
    const alerts = permission.forOneSilence(wanted);
    const all = sortMatchers(coveringMatchers(alerts));
    const wide = all.filter(({ name }) => !this.#narrowLabels.includes(name));
    const on = sortMatchers(permission.pin(wide, alerts));
    const off = all.filter(({ name }) => !on.some((one) => one.name === name));
    return withQuery("#/silences/new", {
      filter: writeSelector(on),
      off: off.length ? writeSelector(off) : null,
      alert: alerts.length === 1 ? alerts[0].id : null,
    });
  }

  /**
   * For their notification group if they are all that fires in it, and else for just these alerts.
   * @param {Alert[]} wanted at least one of them is the user's own
   */
  groupLink(wanted) {
    const { permission } = this.#data;
    const alerts = permission.forOneSilence(wanted);
    const chosen = new Set(alerts);
    const members = wanted.length > 1 ? permission.own(this.#groupOf(alerts[0])) : [];
    const isGroup =
      members.filter((alert) => chosen.has(alert)).length === chosen.size &&
      members.every((alert) => chosen.has(alert) || alert.state !== "firing");
    const scope = isGroup && this.choices(alerts[0], alerts).find(({ id }) => id === "group");
    return scope ? choiceLink(scope, alerts[0]) : this.selectionLink(alerts);
  }

  /** @param {Alert} alert */
  #groupOf(alert) {
    const group = leadingGroup(alert, this.#data.routes);
    return group ? membersOf(this.#data.alerts, group) : [];
  }
}
