#!/usr/bin/env python3
"""Replays the captured API scenarios (Tests/Vectors/api, see the README there) with servers.

    replay_api.py [options] SERVER...

    --cases DIR      the scenarios (default Tests/Vectors/api)
    --only TEXT      only scenarios whose name contains the text
    --jobs N         parallel scenarios (default 4)
    --verbose        also list the scenarios without a difference

A server below version 0.34 must match the captures exactly. Others must match them with the changes of 0.34 that the README
lists, and with the intended differences in differences.tsv. Exit code 1: there are other differences.
"""

import argparse
import datetime
import json
import os
import re
import sys
import time
from concurrent.futures import ThreadPoolExecutor

from server_process import Server, TestError, version
from differences import HERE, Results

UUID = re.compile(r"[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}")
MOMENT = re.compile(r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}(Z|[+-]\d\d:\d\d)")


class Names:
    """The UUIDs of a scenario in the order of their first occurrence, and the starts of their silences."""

    def __init__(self):
        self.uuids = []
        self.starts = {}

    def fill(self, text):
        """Replaces the placeholders in a request."""
        if text is None:
            return None
        text = re.sub(r"\{\{uuid:(\d+)\}\}", lambda m: self.uuids[int(m.group(1)) - 1], text)
        return re.sub(r"\{\{startsAt:(\d+)\}\}", lambda m: self.starts[self.uuids[int(m.group(1)) - 1]], text)

    def number(self, uuid):
        if uuid not in self.uuids:
            self.uuids.append(uuid)
        return self.uuids.index(uuid) + 1

    def learn(self, document):
        if isinstance(document, dict) and document.get("id") in self.uuids and "startsAt" in document:
            self.starts[document["id"]] = document["startsAt"]


def is_current(text):
    if not isinstance(text, str) or not MOMENT.fullmatch(text):
        return False
    moment = datetime.datetime.fromisoformat(text.replace("Z", "+00:00")).timestamp()
    return abs(moment - time.time()) < 86400


def compare(want, got, path, names):
    """Yields (path, text) for each difference between two JSON documents."""
    if want == got and type(want) is type(got):
        return
    if isinstance(want, str) and isinstance(got, str):
        numbered = re.fullmatch(r"<uuid:(\d+)>", want)
        if want == "<any>" or want == "<datetime>" and is_current(got):
            return
        if numbered and UUID.fullmatch(got) and names.number(got) == int(numbered.group(1)):
            return
    elif isinstance(want, dict) and isinstance(got, dict):
        for key in sorted(set(want) | set(got)):
            if key not in got:
                yield "%s/%s" % (path, key), "missing"
            elif key not in want:
                yield "%s/%s" % (path, key), "unexpected: %s" % json.dumps(got[key])[:200]
        # UUIDs are numbered in the order of the capture.
        for key in want:
            if key in got:
                yield from compare(want[key], got[key], "%s/%s" % (path, key), names)
        return
    elif isinstance(want, list) and isinstance(got, list):
        if len(want) != len(got):
            yield path, "%d items instead of %d" % (len(got), len(want))
        for index, (left, right) in enumerate(zip(want, got)):
            yield from compare(left, right, "%s/%d" % (path, index), names)
        return
    yield path, "%s instead of %s" % (json.dumps(got)[:300], json.dumps(want)[:300])


def with_route_labels(document):
    """Adds the field that 0.34 adds to each alert group."""
    for group in document if isinstance(document, list) else []:
        if isinstance(group, dict) and "alerts" in group:
            group.setdefault("routeLabels", {})
    return document


class Scenario:
    """One scenario with a new server."""

    def __init__(self, document, program, is_captured):
        self.document = document
        self.is_captured = is_captured
        self.names = Names()
        self.server = Server(program, document["server"]["config"])
        self.server.flags = [f.replace("$DIR", self.server.folder) for f in document["server"]["flags"]]
        for name, text in (document["server"].get("files") or {}).items():
            self.server.write(name, text)

    def play(self):
        """Runs the scenario. Returns all differences as (location, text)."""
        differences = []
        try:
            self.server.start()
            for number, step in enumerate(self.document["steps"], 1):
                request = step["request"]
                where = "step %d %s %s" % (number, request["method"], request["target"])
                differences += [(where + " " + place, text) for place, text in self.step(step)]
        except TestError as error:
            differences.append(("start", str(error)))
        finally:
            self.server.stop()
        return differences

    def step(self, step):
        if "write_config_before" in step:
            self.server.write("alertmanager.yml", step["write_config_before"])
        time.sleep(step.get("wait_before_ms", 0) / 1000)
        request, want, check = step["request"], step["response"], step["check"]
        try:
            status, headers, body = self.server.request(
                request["method"], self.names.fill(request["target"]), self.names.fill(request["body"]),
                request["headers"])
        except (OSError, IndexError, KeyError) as error:
            if check != "connection":
                yield "answer", "none: %s" % error
            return
        if check == "connection":
            if not 400 <= status < 500:
                yield "status", "%d instead of any 4xx" % status
            return
        if status != want["status"]:
            yield "status", "%d instead of %d, body %r" % (status, want["status"], body[:300])
            return
        if check != "status":
            yield from self.headers(want, headers, check)
            yield from self.body(want, body, check, request["target"])

    def headers(self, want, headers, check):
        for name, value in want["headers"].items():
            got = headers.get(name)
            if name.startswith("access-control-") and not self.is_captured:
                value = None
            if name == "allow" and check == "method-not-allowed":
                if {v.strip() for v in (got or "").split(",")} == {v.strip() for v in value.split(",")}:
                    continue
            if got != value:
                yield "header " + name, "%r instead of %r" % (got, value)

    def body(self, want, body, check, target):
        if check == "body":
            if body != want["body"]:
                yield "body", "%r instead of %r" % (body[:300], want["body"][:300])
            return
        try:
            got = json.loads(body)
        except ValueError:
            yield "body", "not JSON: %r" % body[:300]
            return
        expected = json.loads(json.dumps(want["json"]))
        if check in ("code", "method-not-allowed"):
            if not isinstance(got, dict) or got.get("code") != expected["code"]:
                yield "code", "%r instead of %r" % (got, expected["code"])
            return
        if check == "status-object":
            for document in (expected, got):
                document.pop("config", None)
                document["versionInfo"] = sorted(document.get("versionInfo", {}))
        has_more = not self.is_captured and "/alerts/groups" in target
        if has_more:
            expected = with_route_labels(expected)
        found = False
        for place, text in compare(expected, got, "", self.names):
            found = True
            yield "json" + place, text
        if not found and "body" in want and body != want["body"] and not (has_more and expected):
            yield "body text", "%r instead of %r" % (body[:300], want["body"][:300])
        self.names.learn(got)


def main():
    arguments = argparse.ArgumentParser(description="Replays API scenarios; see the top of the file.")
    arguments.add_argument("servers", nargs="+", metavar="SERVER")
    arguments.add_argument("--cases", default=os.path.join(HERE, "..", "Vectors", "api"))
    arguments.add_argument("--only", default="")
    arguments.add_argument("--jobs", type=int, default=4)
    arguments.add_argument("--verbose", action="store_true")
    options = arguments.parse_args()
    documents = []
    for name in sorted(os.listdir(options.cases)):
        if name.endswith(".json") and options.only in name:
            with open(os.path.join(options.cases, name), encoding="utf-8") as file:
                documents.append((name[:-5], json.load(file)))
    if not documents:
        raise SystemExit("no scenario has such a name")
    code = 0
    for program in options.servers:
        is_captured = version(program) < (0, 34, 0)
        score = Results("api", program, is_captured, options.verbose)

        def play(item, program=program, is_captured=is_captured):
            return Scenario(item[1], program, is_captured).play()

        with ThreadPoolExecutor(options.jobs) as pool:
            for (name, _), differences in zip(documents, pool.map(play, documents)):
                score.add(name, differences)
        code |= score.close()
    return code


if __name__ == "__main__":
    sys.exit(main())
