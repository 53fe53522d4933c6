// The pages that are loaded after the alerts, by their names in model/address.js.

import { BoardPage } from "./board.js";
import { HistoryPage } from "./history/page.js";
import { RoutesPage } from "./routes/page.js";
import { SettingsPage } from "./settings.js";
import { SilenceFormPage } from "./silence-form/page.js";
import { SilencesPage } from "./silences/list.js";
import { SilencePage } from "./silences/silence.js";
import { StatusPage } from "./status/page.js";

export const OTHER_PAGES = {
  silences: SilencesPage,
  silence: SilencePage,
  silenceForm: SilenceFormPage,
  history: HistoryPage,
  routes: RoutesPage,
  status: StatusPage,
  settings: SettingsPage,
  board: BoardPage,
};
