// The server's answers, as far as the interface reads them. Times are RFC 3339, durations are seconds.

type Labels = Record<string, string>;

interface ApiMatcher {
  name: string;
  value: string;
  isRegex: boolean;
  isEqual?: boolean;
}

interface ApiAlert {
  fingerprint: string;
  labels: Labels;
  annotations: Labels;
  startsAt: string;
  endsAt: string;
  updatedAt: string;
  generatorURL?: string;
  receivers: { name: string }[];
  status: { silencedBy: string[]; inhibitedBy: string[]; mutedBy?: string[] };
  routes?: number[];
  unconfirmed?: boolean;
  resolvesAt?: string;
}

interface ApiAlertGroup {
  labels: Labels;
  receiver: { name: string };
  alerts: ApiAlert[];
}

interface ApiAlertChanges {
  revision: string;
  full: boolean;
  generation: number;
  removed: string[];
  alerts: ApiAlert[];
}

interface PostableSilence {
  id?: string;
  matchers: ApiMatcher[];
  startsAt: string;
  endsAt: string;
  createdBy: string;
  comment: string;
  annotations?: Labels;
}

interface ApiSilence extends PostableSilence {
  /** Why an override has no effect. */
  ignored?: string;
  id: string;
  updatedAt: string;
  status: { state: "active" | "pending" | "expired" };
}

interface ApiBootstrap {
  features: string[];
  readOnly: boolean;
  defaults: Partial<Settings>;
  now?: string;
  configLoadedAt?: string;
  user?: string;
  /** The request had no credentials, and an access file lets anyone read. */
  anonymous?: true;
  /** Missing with a server that knows no rights. */
  can?: ("override" | "page" | "read" | "reload" | "send" | "silence")[];
  answerablePages?: { matchers: ApiMatcher[] }[];
  confinedTo?: Partial<Record<"silence" | "override", { matchers: ApiMatcher[] }[]>>;
  silencePolicy?: ApiSilencePolicy;
  health?: { lostPeers?: ApiLostPeer[]; clusterWarnings: string[]; storageFailure?: string };
}

interface ApiSilencePolicy {
  maxDuration?: number;
  commentPattern?: string;
  requireOneOf?: string[];
  maxAlerts?: number;
}

interface ApiFailure {
  receiver: string;
  name: string;
  since: string;
  at: string;
  error: string;
  /** 0 if peers have delivered everything that failed on this node. */
  groups: number;
}

interface ApiIntegration {
  name: string;
  index: number;
  receiver?: string;
  told?: { at: string; reason?: string; listsAlert?: boolean };
  failed?: { at: string; since?: string; error: string };
  repeatAt?: string;
  /** Only while a notification waits for the `pause` of the integration. */
  place?: { position: number; since: string };
}

interface ApiGroup {
  alerts?: number;
  key: string;
  route: number;
  receiver: string;
  labels: Labels;
  mutedBy: string[];
  mutedUntil?: string;
  dueAt?: string;
  waiting: string;
  /** Of one alert, at the last check of the group; only from `explain`. */
  state?: string;
  onCall?: string;
  integrations: ApiIntegration[];
  escalation?: {
    since: string;
    taken?: string[];
    next: ApiComingStep[];
  };
  forecast?: ApiComingPage[];
}

interface ApiComingPage {
  receiver: string;
  member?: string;
  integration: string;
  medium?: string;
  at: string;
  reason: string;
  if?: string;
  delayed?: boolean;
  retry?: boolean;
  queued?: boolean;
  forOtherAlerts?: boolean;
}

interface ApiEscalation {
  /** Only in a preview. */
  shownAt?: string;
  groups: { receivers: string[]; alreadyNotified?: boolean }[];
}

interface ApiComingStep {
  receiver: string;
  member?: string;
  integration?: string;
  medium?: string;
  at: string;
  if: string;
}

interface ApiRoute {
  id: number;
  matchers: ApiMatcher[];
  receiver: string;
  integrations: string[];
  recipients?: string[];
  continue: boolean;
  groupBy: string[];
  groupWait: number;
  groupInterval: number;
  repeatInterval: number;
  inherited: string[];
  muteTimeIntervals: string[];
  activeTimeIntervals: string[];
  mutedBy: string[];
  mutedUntil?: string;
  groups: number;
  escalate?: { receiver: string; after: number; if: string }[];
  routes: ApiRoute[];
}

interface ApiRouteTest {
  steps: { route: number; result: "taken" | "passed" | "failed"; matcher?: ApiMatcher }[];
  matches: { route: number; receiver: string; groupLabels: Labels; mutedBy: string[]; mutedUntil?: string }[];
  silencedBy: string[];
}

interface ApiInhibition {
  index: number;
  name: string;
  sourceMatchers: ApiMatcher[];
  targetMatchers: ApiMatcher[];
  equal: string[];
  sourceCount: number;
  targetCount: number;
  inhibited: { source: string; target: string }[];
}

interface ApiInterval {
  name: string;
  active: boolean;
  nextChange?: string;
  location: string;
  mutes: number[];
  activates: number[];
  calendar: { startsAt: string; endsAt: string }[];
}

interface ApiPreview {
  count: number;
  total: number;
  bySeverity: Record<string, number>;
  byState: Record<string, number>;
  commonLabels: Labels;
  differingLabels: Record<string, number>;
  sameAs: string[];
  /** As many as the request's `limit` allows. */
  alerts?: ApiAlert[];
  warning?: string;
}

interface ApiStatus {
  cluster: { name?: string; status: string; peers?: { name: string; address: string }[] };
  config: { original: string };
  uptime: string;
  versionInfo: Record<string, string>;
  warnings?: string[];
}

interface ApiLostPeer {
  address: string;
  since: string;
}

interface ApiServerStatus {
  version: string;
  /** Since the start. */
  alertsReceived?: number;
  reload: { at: string; success: boolean; error?: string; loadedAt: string };
  counts: { groups: number; receivers: number };
  storage: { path: string; sizeBytes: number; retention: number; failure?: string };
  history?: { failure?: string; oldest: Record<string, string> };
  /** Only in a cluster. */
  startedAt: string;
  flags: Record<string, string>;
}

interface ApiOnCall {
  receiver: string;
  members: string[];
  /** Only for a confined user: those to whom they may give its shifts. */
  standIns?: string[];
  /** When people are on call during their own absence. */
  conflicts?: { member: string; startsAt: string; endsAt: string }[];
  shifts: {
    /** Empty if the time is past and has no record. */
    member: string;
    startsAt: string | null;
    endsAt: string | null;
    override?: { replaces: string };
  }[];
}

interface ApiOwnShifts {
  user: string;
  /** The user's receiver; empty if they have none. */
  member: string;
  shifts: { receiver: string; startsAt?: string; endsAt?: string }[];
  calendarURL?: string;
}

interface ApiShiftChange {
  /** Only for a swap that was stored. */
  id?: string;
  shifts: { receiver: string; member: string; replaces?: string; startsAt: string; endsAt: string }[];
  /** The escalation steps that change hands. Each `receiver` is that of the step's route. */
  steps?: ApiShiftChange["shifts"];
  warnings: string[];
}

interface ApiPageOutlook {
  receiver: string;
  forecast: {
    receiver: string;
    member?: string;
    integration: string;
    medium?: string;
    at: string;
    if?: string;
  }[];
  obstacles: {
    type: "silence" | "inhibition" | "timeInterval";
    cause?: string;
    until?: string;
    outlastsPage?: boolean;
  }[];
  notOnCall?: boolean;
  onlyThisNode: boolean;
}

interface ApiPage extends ApiPageOutlook {
  id: string;
  summary: string;
  startsAt: string;
  state: "pending" | "failing" | "delivered" | "acknowledged" | "resolved";
  deliveries: {
    receiver: string;
    integration: string;
    medium?: string;
    at: string;
    delivered: boolean;
    error?: string;
  }[];
  acknowledgedBy?: string;
  acknowledgementComment?: string;
  resolvedBy?: string;
  resolvable: boolean;
}

interface ApiChain {
  id: number;
  matchers: ApiMatcher[];
  receiver: string;
  repeatInterval: number;
  steps: { receiver: string; after: number; if: string }[];
}

interface ApiChainReceiver {
  name: string;
  members?: string[];
  integrations: { name: string; medium?: string; after: number; ackButton?: boolean }[];
}

interface ApiChains {
  routes: ApiChain[];
  receivers: ApiChainReceiver[];
}

interface ApiHeartbeat {
  name: string;
  lastSeen: string | null;
  deadline: string;
  missing: boolean;
}

type ShadowKind = "only-theirs" | "only-ours" | "other-alerts" | "would-fail";

interface ShadowDifference {
  kind: ShadowKind;
  cause: string;
  time: string;
  receiver: string;
  integration: string;
  groupKey: string;
  reason: string;
  alert?: string;
  fingerprint?: string;
}

interface ApiShadow {
  since: string;
  comparedSeconds: number;
  hasAlerts: boolean;
  same: number;
  pending: number;
  receivers: { name: string; theirs: number; ours: number; excused: number }[];
  causes: { name: string; heading: string; count: number; apart: boolean }[];
  differences: ShadowDifference[];
  apart: ShadowDifference[];
  counts: Record<ShadowKind, number>;
  peers: string[];
  peerAddresses: string[];
  warmUpEndsAt?: string;
}

interface NotificationRecord {
  kind: "notification";
  time: string;
  receiver: string;
  integration: string;
  medium?: string;
  groupKey: string;
  groupLabels: Labels;
  firing: number;
  reason?: string;
  outcome: "delivered" | "failed";
  error?: string;
  unreached?: string;
  seconds?: number;
  byPeer?: boolean;
  alerts: { fingerprint: string; labels: Labels; status: "firing" | "resolved" }[];
}

interface AlertRecord {
  kind: "alert";
  time: string;
  status: "firing" | "resolved";
  fingerprint: string;
  labels: Labels;
  annotations?: Labels;
  startsAt: string;
  endsAt?: string;
}

interface SilenceRecord extends PostableSilence {
  kind: "silence";
  time: string;
  action: "created" | "updated" | "expired";
  id: string;
  changedBy?: string;
  byServer?: boolean;
}

interface ServerRecord {
  kind: "config" | "member";
  time: string;
  action: string;
  address?: string;
  changedBy?: string;
}

interface MuteRecord {
  kind: "mute";
  time: string;
  action: "muted" | "unmuted";
  fingerprint: string;
  labels: Labels;
  receiver: string;
  silence?: { id: string; createdBy: string; comment: string };
  inhibitedBy?: { fingerprint: string; labels: Labels; rule?: string };
  timeIntervals?: string[];
  /** Whether these are active intervals. Not from the server: `fetchRecords` adds it. */
  isOutside?: boolean;
}

interface ShiftRecord {
  kind: "turn";
  time: string;
  receiver: string;
  member: string;
  override?: { replaces: string; createdBy: string; comment: string };
}

type HistoryRecord =
  | NotificationRecord
  | AlertRecord
  | SilenceRecord
  | ServerRecord
  | MuteRecord
  | ShiftRecord;
