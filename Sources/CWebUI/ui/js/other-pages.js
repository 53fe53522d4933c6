// The pages that are loaded after the alerts, by their names in model/address.js.

import { BoardPage } from "./pages/board.js";
import { HistoryPage } from "./pages/history/page.js";
import { OnCallPage } from "./pages/on-call/page.js";
import { RoutesPage } from "./pages/routes/page.js";
import { SettingsPage } from "./pages/settings.js";
import { ShadowPage } from "./pages/shadow.js";
import { SilenceFormPage } from "./pages/silence-form/page.js";
import { SilencesPage } from "./pages/silences/list.js";
import { SilencePage } from "./pages/silences/silence.js";
import { StatusPage } from "./pages/status/page.js";

export const OTHER_PAGES = {
  silences: SilencesPage,
  silence: SilencePage,
  silenceForm: SilenceFormPage,
  history: HistoryPage,
  oncall: OnCallPage,
  routes: RoutesPage,
  status: StatusPage,
  shadow: ShadowPage,
  settings: SettingsPage,
  board: BoardPage,
};
