// The way to sign in on a server that anyone may read.

import { serverUrl } from "../data/navigation.js";
import { store } from "../data/store.js";
import { h } from "../dom/h.js";

/** Whether signing in could let the user do more here. */
export const offersSignIn = () =>
  Boolean(store.server.anonymous) && !store.server.readOnly && !store.permission.allows([]);

/** The server or its proxy asks for credentials there, and then leads back to this page. */
const signInUrl = () => `${serverUrl}sign-in${location.hash}`;

/** @param {string} classes */
export const signInLink = (classes) => h("a", { class: classes, href: signInUrl() }, "Sign in");

export const signIn = () => location.assign(signInUrl());

export const signInMenu = () => (offersSignIn() ? [{ label: "Sign in", action: signIn }] : []);
