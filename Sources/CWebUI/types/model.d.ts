// What the modules pass to each other. Times and durations are milliseconds, except in `Settings`.

type Alert = import("../ui/js/model/alert.js").Alert;
type AlertList = import("../ui/js/pages/alerts/list.js").AlertList;
type Group = import("../ui/js/model/groups.js").Group;
type Silence = import("../ui/js/model/silence.js").Silence;
type SilenceDraft = import("../ui/js/model/silence-draft.js").SilenceDraft;
type Story = import("../ui/js/model/story.js").Story;
type Calendar = import("../ui/js/text/calendar.js").Calendar;

interface Matcher {
  name: string;
  operator: string;
  value: string;
}

/** A matcher in the silence form. */
interface MatcherRow extends Matcher {
  enabled: boolean;
  /** Whether `name` is text that the user has typed, which may be a whole matcher. */
  isTyped?: boolean;
  /** Whether the field has been left since, so that an error in that text can be shown. */
  isFinished?: boolean;
  /** Whether the name was typed without a value, so that an empty one may be a mistake. */
  needsValue?: boolean;
}

/** One part of a filter. An invalid one keeps its source in `value`, and matches nothing. */
interface Term extends Matcher {
  kind: "label" | "field" | "text" | "invalid";
  error?: string;
  /** If the term is still being typed: the text whose continuations `value` accepts. */
  prefix?: string;
  /** Whether nothing follows the operator, not even empty quotes. */
  needsValue?: boolean;
  /** Of an invalid term whose only fault is that the browser cannot run its pattern: the term as it was meant. */
  forServer?: Term;
}

/** How the list that a silence starts from is narrowed. */
interface ListFilter {
  /** The part that a silence can have too. */
  matchers: Matcher[];
  /** Whether it hides any of these firing alerts. */
  hidesAny(alerts: Alert[]): boolean;
}

/** What a filter can be applied to. */
interface Filterable {
  labels: Labels;
  startsAt: number;
  /** In lower case. */
  readonly searchText: string;
  /** The values of `@name`. */
  field(name: string): string[];
  /** Of a silence: whether its matchers for this label, or for any one label, select the value. */
  selects?(value: string, name?: string): boolean;
}

/** A value of the severity label. Rank 0 is the worst; `level` chooses shape and colour. */
interface Severity {
  name: string;
  rank: number;
  level: string;
  color?: string;
}

/** An alert, firing or resolved. */
interface Described {
  labels: Labels;
  annotations: Labels;
}

/** What stands for an alert in a list. */
interface AlertLine {
  text: string;
  /** All visible ones, in order. */
  labels: LineLabel[];
  /** The one by which the text says which alert it is. */
  subject?: LineLabel;
}

interface LineLabel {
  name: string;
  value: string;
  /** Where the value ends in the text; infinite if it is not there. */
  end: number;
  /** Whether it differs among the alerts of the name, or the settings put it first. */
  isLeading: boolean;
  isHost?: boolean;
  /** Whether it comes from the scrape, has a long name, is a redundant ID, or is known because all alerts have it. */
  isMinor?: boolean;
}

/** The place of an alert in a notification group. API v2 does not name the route. */
interface Membership {
  receiver: string;
  labels: Labels;
  route?: number;
  /** With on-call participants and the receivers of escalation steps. */
  recipients?: string[];
}

interface AlertChanges {
  full: boolean;
  removed: string[];
  changed: { raw: ApiAlert; memberships: Membership[] }[];
}

interface Period {
  from: number;
  to: number;
}

/** A period in which one alert fired. `alert` is set while it still does. */
interface Episode extends Period {
  id: string;
  labels: Labels;
  severity: Severity;
  alert?: Alert;
}

interface Segment extends Period {
  severity: Severity;
  state: string;
}

/** `at` is infinite for what will happen at an unknown time. */
interface TimelineEvent {
  at: number;
  title: string;
  note?: string;
  tone?: string;
}

/** What the server knows about the notifications of one alert. */
interface AlertFacts {
  groups: ApiGroup[];
  records: HistoryRecord[];
  rules: ApiInhibition[];
  /** Whether a person can end it. */
  isResolvable?: boolean;
  historyError?: string;
  /** Whether it has more notifications than were loaded. */
  isCut?: boolean;
}

interface Address {
  page: string;
  id: string;
  path: string;
  query: URLSearchParams;
}

type QueryValues = Record<string, string | string[] | number | null | undefined>;

interface SavedView {
  name: string;
  filter?: string;
  layout?: string;
  sort?: string;
  groupBy?: string[];
  states?: string[];
}

type Settings = typeof import("../ui/js/model/settings.js").DEFAULT_SETTINGS;

interface Shift extends Period {
  member: string;
  /** Whom the file names, if an override has changed that. */
  replaces?: string;
}

/** What a calendar of shifts shows at once. */
interface CalendarSheet {
  start: number;
  rows: number;
  daysInRow: number;
}

interface ShiftCalendars {
  schedules: ApiOnCall[];
  sheet: CalendarSheet;
}

/** Those who are notified at one time. */
interface ChainStage {
  after: number;
  ifFailed: boolean;
  /** `via` is the on-call receiver of a participant, and `ways` are kinds of integrations. */
  recipients: { name: string; via: string; ways: string[] }[];
}
