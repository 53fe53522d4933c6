// The address of an alert's details.

import { address } from "../../data/navigation.js";
import { withQuery } from "../../model/address.js";
import { memoize } from "../../model/collections.js";

const querySuffix = memoize((/** @type {URLSearchParams} */ query) => withQuery("", {}, query));

/** @param {string} id */
export const detailsLink = (id) => `#/alert/${id}${querySuffix(address.query)}`;
