import { deepEqual } from "node:assert/strict";
import { test } from "node:test";
import { isAlwaysFiring } from "../../../Sources/CWebUI/ui/js/model/severity.js";
import names from "../../Vectors/pages/always-firing.json" with { type: "json" };

test("only an always-firing alert is left out, and no real one with a similar name", () => {
  deepEqual([...names.always, ...names.similar, ...names.others].filter(isAlwaysFiring), names.always);
});
