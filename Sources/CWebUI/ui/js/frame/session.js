// Says that a user has been signed out.

import { icon, textButton } from "../components/controls.js";
import { signIn } from "../components/sign-in.js";
import { store } from "../data/store.js";
import { h } from "../dom/h.js";
import { isolateText } from "../text/words.js";

/** The last user that the server has named to this page. */
let formerUser = "";

/** Where anyone may read, the page goes on after the end of a session, and only its actions disappear. */
export function sessionBanner() {
  formerUser = store.server.user ?? formerUser;
  return (
    formerUser !== "" &&
    store.server.anonymous &&
    h(
      "div.banner",
      icon("problem"),
      h("strong", { role: "alert" }, "Your session has ended"),
      h("span", `You are no longer signed in as ${isolateText(formerUser)}.`),
      textButton("Sign in", signIn),
    )
  );
}
