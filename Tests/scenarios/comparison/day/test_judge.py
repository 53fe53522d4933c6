"""Tests the judge of the day with small made-up records. It starts no program."""

import random

import pytest

from scenarios.comparison.day import judge
from scenarios.comparison.day.judge import (
    DROPS,
    FALSE_RESOLVED,
    JOINS,
    LONE_RESTART,
    LONG_FOR,
    LOST_VOLUME,
    OPENED,
    OTHER_CAUSE,
    WITH_NEWS,
    score_days,
)
from scenarios.comparison.day.record import Day, Diary, Message, Post
from scenarios.comparison.day.report import report, worse_figures
from scenarios.comparison.day.script import (
    ALL_RULES,
    GROUP_INTERVAL,
    LONG_RULE,
    OPERATIONS,
    RESTART_WAIT,
    SERVER_RESTARTS,
    Alert,
    Incident,
    Operation,
    Silence,
    draw_operations,
)

pytestmark = [pytest.mark.ci, pytest.mark.part("judges")]

ALERT = Alert("ProbeFailed", "critical", "ns0", "db")


def firing_posts(begin, end):
    return [Post(at, ALERT, at + 240) for at in range(begin, end, 60)]


def page(at):
    return Message(at, "pager", "group", "node", [ALERT], [])


def resolution(at):
    return Message(at, "pager", "group", "node", [], [ALERT])


def figures(
    posts, messages, restart=None, incidents=((0, 9000),), length=2100, grace=0, silences=(), outages=()
):
    """Scores one alert. The operation that `restart` names is at 600, so the alert expires at 800."""
    day = Day(
        length,
        [Incident(ALERT, *times) for times in incidents],
        ([Operation(600, restart, 0, 0)] if restart else [])
        + [Operation(at, "outage", 0, 0) for at in outages],
        {"ours": Diary(silences=list(silences), messages=messages, resolve_grace=grace)},
        posts,
    )
    return score_days([day])["ours"].figures()


class TestOwedPages:
    def test_a_posted_incident_without_a_page_was_never_told(self):
        assert figures(firing_posts(20, 2100), [])["never told"] == 1

    def test_an_incident_that_was_never_posted_owes_no_page(self):
        assert figures([], [])["(pages owed)"] == 0

    def test_a_late_first_post_does_not_count_as_the_delay_of_the_program(self):
        assert figures(firing_posts(900, 2100), [page(930)])["worst delay s"] == 90

    def test_no_page_is_owed_while_the_alert_has_expired(self):
        posts = firing_posts(20, 21) + firing_posts(1260, 2100)
        assert figures(posts, [page(1290)])["worst delay s"] == 260 + 30

    def test_a_second_failure_that_is_not_paged_is_shown(self):
        posts, incidents = firing_posts(20, 600) + firing_posts(1020, 2100), ((0, 620), (1000, 9000))
        assert figures(posts, [page(50)], "prometheus", incidents)["continued without a page"] == 1

    def test_a_much_later_failure_that_is_not_paged_was_never_told(self):
        posts, incidents = firing_posts(20, 600) + firing_posts(1420, 2100), ((0, 620), (1400, 9000))
        assert figures(posts, [page(50)], "prometheus", incidents)["never told"] == 1


class TestPagerWithIncidents:
    OTHER = ALERT._replace(pod="web")

    @pytest.mark.parametrize(
        ("first_ends", "closes", "expected"),
        [(620, True, (2, 0)), (620, False, (1, 1)), (1300, False, (1, 0)), (9000, False, (1, 0))],
        ids=["closed before", "left open", "just ended", "still fires"],
    )
    def test_a_new_alert_pages_only_if_the_incident_is_closed(self, first_ends, closes, expected):
        incidents = [Incident(ALERT, 0, first_ends), Incident(self.OTHER, 1400, 9000)]
        posts = firing_posts(20, min(first_ends, 2100))
        posts += [one._replace(alert=self.OTHER) for one in firing_posts(1420, 2100)]
        messages = [page(50), *[resolution(1440)] * closes, page(1450)._replace(firing=[self.OTHER])]
        found = score_days([Day(2100, incidents, [], {"ours": Diary(messages=messages)}, posts)])["ours"]
        assert (found.figures()[OPENED], found.figures()[JOINS]) == expected


class TestFalseResolved:
    CLOSING = Message(900, "pager", "group", "node", [], [ALERT._replace(pod="other")])

    @pytest.mark.parametrize(
        ("restart", "posted_until", "at", "cause"),
        [
            pytest.param("prometheus", 600, 900, LONE_RESTART, id="lone-restart"),
            pytest.param("prometheus", 2100, 900, OTHER_CAUSE, id="lone-restart-still-posted"),
            pytest.param("joint", 600, 900, OTHER_CAUSE, id="joint-restart-within-the-wait"),
            pytest.param("joint", 600, 1900, OTHER_CAUSE, id="joint-restart-after-the-wait"),
            pytest.param("joint", 2100, 1900, OTHER_CAUSE, id="joint-restart-still-posted"),
        ],
    )
    def test_each_is_counted_under_one_cause(self, restart, posted_until, at, cause):
        score = figures(firing_posts(20, posted_until), [page(50), resolution(at)], restart)
        assert score[cause] == 1
        assert score[FALSE_RESOLVED] == 1

    @pytest.mark.parametrize(
        ("restart", "grace", "at", "cause"),
        [
            ("joint", 0, 1800, OTHER_CAUSE),
            ("joint", 0, 1900, LONG_FOR),
            ("prometheus", 1200, 1800, LONE_RESTART),
            ("prometheus", 1200, 1900, LONG_FOR),
            ("prometheus", 0, 1900, LONE_RESTART),
        ],
    )
    def test_only_the_long_rule_may_outlast_a_wait(self, monkeypatch, restart, grace, at, cause):
        monkeypatch.setattr(judge, "LONG_RULE", (ALERT.alertname, ALERT.severity))
        assert figures(firing_posts(20, 600), [page(50), resolution(at)], restart, grace=grace)[cause] == 1

    @pytest.mark.parametrize(
        ("restart", "grace", "page_at", "cause"),
        [
            ("prometheus", 1200, 920, WITH_NEWS),
            ("prometheus", 1200, 1200, LONE_RESTART),
            ("prometheus", 0, 920, LONE_RESTART),
            ("joint", 1200, 920, WITH_NEWS),
            ("joint", 1200, 1200, OTHER_CAUSE),
        ],
    )
    def test_only_a_page_right_after_it_ends_the_grace(self, restart, grace, page_at, cause):
        new = page(page_at)._replace(firing=[ALERT._replace(pod="other")])
        assert (
            figures(firing_posts(20, 600), [page(50), resolution(900), new], restart, grace=grace)[cause] == 1
        )

    @pytest.mark.parametrize(("outage", "cause"), [(905, WITH_NEWS), (650, OTHER_CAUSE), (1100, OTHER_CAUSE)])
    def test_an_outage_of_the_pager_may_come_between_the_resolution_and_its_page(self, outage, cause):
        messages = [page(50), resolution(900), page(1110)._replace(firing=[ALERT._replace(pod="other")])]
        assert figures(firing_posts(20, 600), messages, "joint", grace=1200, outages=[outage])[cause] == 1

    @pytest.mark.parametrize(("ends_at", "cause"), [(850, WITH_NEWS), (None, LONE_RESTART)])
    def test_a_posted_end_is_other_news_and_another_expiry_is_none(self, ends_at, cause):
        other = ALERT._replace(pod="other")
        posts = firing_posts(20, 600) + [one._replace(alert=other) for one in firing_posts(20, 600)]
        posts += [Post(ends_at, other, ends_at)] if ends_at else []
        messages = [
            page(50)._replace(firing=[ALERT, other]),
            resolution(900)._replace(resolved=[ALERT, other]),
        ]
        assert figures(posts, messages, "prometheus", grace=1200)[cause] == 1

    @pytest.mark.parametrize(
        ("messages", "cause"),
        [
            pytest.param([page(50), CLOSING], LOST_VOLUME, id="not-listed"),
            pytest.param([page(50), page(700), CLOSING], OTHER_CAUSE, id="paged-again"),
            pytest.param([page(50), resolution(900)], OTHER_CAUSE, id="listed-as-resolved"),
            pytest.param([page(50), CLOSING._replace(node="peer")], OTHER_CAUSE, id="closed-by-a-peer"),
        ],
    )
    def test_a_lost_volume_explains_only_what_a_single_node_has_not_listed_since(self, messages, cause):
        assert figures(firing_posts(20, 2100), messages, "empty")[cause] == 1


class TestDroppedIncidents:
    POSTS = firing_posts(20, 2100)
    OMITTING = page(900)._replace(firing=[ALERT._replace(pod="other")])

    @pytest.mark.parametrize(
        ("messages", "count"),
        [
            pytest.param([page(50), OMITTING], 1, id="omitted"),
            pytest.param([page(50), OMITTING, OMITTING._replace(at=1200)], 2, id="omitted-twice"),
            pytest.param([page(50), resolution(900)], 1, id="resolved"),
            pytest.param([page(50), resolution(600), OMITTING], 1, id="already-closed"),
            pytest.param([page(50), page(900)], 0, id="listed"),
            pytest.param([OMITTING], 0, id="never-notified"),
            pytest.param([page(50), OMITTING._replace(group="other")], 0, id="another-group"),
        ],
    )
    def test_each_message_that_drops_an_open_incident_counts(self, messages, count):
        assert figures(self.POSTS, messages)[DROPS] == count

    @pytest.mark.parametrize(
        "facts",
        [
            pytest.param({"incidents": [(0, 620)]}, id="ended"),
            pytest.param({"incidents": [(0, 300), (600, 9000)]}, id="recurred-and-not-notified"),
            pytest.param({"silences": [Silence("ProbeFailed", "ns0", 600, 1200, False)]}, id="muted"),
        ],
    )
    def test_other_omissions_do_not_count(self, facts):
        assert figures(self.POSTS, [page(50), self.OMITTING], **facts)[DROPS] == 0

    def test_the_table_has_the_count_of_each_program(self, capsys):
        diaries = {"ours": Diary(messages=[page(50)]), "original": Diary(messages=[page(50), self.OMITTING])}
        report([Day(2100, [Incident(ALERT, 0, 9000)], [], diaries, self.POSTS, loads=[0])], is_verbose=False)
        assert f"{DROPS} 0 1 " in " ".join(capsys.readouterr().out.split())


class TestLostEnds:
    def score(self, messages, posts=(), **options):
        posts = [*firing_posts(20, 600), *posts]
        return figures(posts, [page(50), *messages], "prometheus", ((0, 620),), **options)

    def test_a_resolution_at_the_expiry_is_not_late(self):
        assert self.score([resolution(900)])["lost ends: resolved late"] == 0

    def test_a_resolution_after_a_wait_is_late(self):
        score = self.score([resolution(1820)])
        assert score["lost ends: resolved late"] == 1
        assert score["(lost ends: worst delay s)"] == 1200

    def test_an_open_alert_is_waiting_if_the_grace_outlasts_the_day(self):
        assert self.score([], length=2400, grace=1500)["lost ends: still waiting"] == 1

    def test_an_open_alert_is_a_fault_once_the_wait_is_over(self):
        assert self.score([], length=2700)["lost ends: never resolved"] == 1
        assert self.score([], length=3000, grace=1500)["lost ends: never resolved"] == 1

    def test_the_grace_does_not_excuse_an_end_that_was_posted(self):
        assert self.score([], [Post(720, ALERT, 719)], grace=1500)["missing resolved"] == 1


class TestVerdict:
    def worse(self, name, figure, value):
        return self.verdict(name, figure, value, original=20, control=22)

    def verdict(self, name, figure, value, original, control, owed=1036):
        columns = {name: value, "original": original, "control": control}
        table = {
            key: {"(pages owed)": owed, "never told": 0, figure: count} for key, count in columns.items()
        }
        return worse_figures(table, name)

    @pytest.mark.parametrize("name", ["ours", "no-grace"])
    def test_a_thousand_against_none_fails_in_every_figure_that_is_a_fault(self, name):
        passing = [one for one in figures([], []) if self.verdict(name, one, 1000, 0, 0) != [one]]
        # Three only describe the day, one is a sum of judged figures, and one is the configured wait.
        assert passing == [
            *("(pages owed)", OPENED, FALSE_RESOLVED, "(pager messages)"),
            "(lost ends: worst delay s)",
        ]

    @pytest.mark.parametrize(
        ("name", "figure", "value", "original", "control"),
        [
            ("ours", "continued without a page", 38, 28, 28),
            ("ours", LONG_FOR, 16, 0, 0),
            ("no-grace", LONG_FOR, 16, 0, 0),
            ("no-grace", "lost ends: resolved late", 15, 8, 8),
            ("ours", "lost ends: still waiting", 36, 7, 5),
            ("no-grace", "lost ends: pages", 5, 1, 0),
            ("ours", "lost ends: pages", 5, 1, 0),
            ("no-grace", "lists what was over", 47, 5, 4),
            ("ours", "lists what was over", 94, 5, 4),
        ],
    )
    def test_a_measured_price_passes_and_twice_as_much_fails(self, name, figure, value, original, control):
        assert self.verdict(name, figure, value, original, control) == []
        assert self.verdict(name, figure, 2 * value, original, control) == [figure]

    def test_a_price_grows_with_the_number_of_days(self):
        assert self.verdict("no-grace", LONG_FOR, 32, 0, 0, owed=2072) == []
        assert self.verdict("no-grace", LONG_FOR, 16, 0, 0, owed=259) == [LONG_FOR]

    @pytest.mark.parametrize(
        "cause", [LONE_RESTART, OTHER_CAUSE, "overdue"], ids=["lone-restart", "other", "overdue"]
    )
    def test_the_default_allows_no_false_resolved_and_no_overdue_page(self, cause):
        assert self.worse("ours", cause, 0) == []
        assert self.worse("ours", cause, 1) == [cause]

    def test_chance_excuses_an_untold_incident_only_without_the_grace(self):
        assert self.worse("no-grace", "never told", 23) == []
        assert self.worse("ours", "never told", 23) == ["never told"]

    def test_without_the_grace_a_lone_restart_may_cost_as_much_as_in_alertmanager(self):
        assert self.worse("no-grace", LONE_RESTART, 23) == []
        assert self.worse("no-grace", LONE_RESTART, 30) == [LONE_RESTART]

    @pytest.mark.parametrize(("count", "worse"), [(20, []), (21, [WITH_NEWS])])
    def test_other_news_may_cost_no_more_than_a_lone_restart_in_alertmanager(self, count, worse):
        theirs = {"(pages owed)": 1036, "never told": 0, LONE_RESTART: 20, WITH_NEWS: 0}
        ours = theirs | {LONE_RESTART: 0, WITH_NEWS: count}
        assert worse_figures({"ours": ours, "original": theirs, "control": theirs}, "ours") == worse

    def test_other_false_resolved_must_not_exceed_either_alertmanager(self):
        assert self.worse("no-grace", OTHER_CAUSE, 21) == [OTHER_CAUSE]


class TestScript:
    def test_the_wait_after_a_joint_restart_without_volumes_ends_before_the_day_and_the_long_for(self):
        for seed in range(20):
            operations = draw_operations(random.Random(seed), list(OPERATIONS), 3, 2700, "joint")
            last = [one for one in operations if one.name in SERVER_RESTARTS][-1]
            assert last.empties_prometheus
            assert last.at + OPERATIONS["joint"] + RESTART_WAIT < 2700
        assert ALL_RULES[LONG_RULE] > RESTART_WAIT

    def test_no_server_restarts_until_the_expiries_of_a_lone_restart_without_volumes_are_flushed(self):
        for seed in range(20):
            operations = draw_operations(random.Random(seed), list(OPERATIONS), 3, 2100, "prometheus")
            lone = next(one for one in operations if one.empties_prometheus)
            first = next(one for one in operations if one.name in SERVER_RESTARTS)
            assert lone.at + 240 + GROUP_INTERVAL < first.at
