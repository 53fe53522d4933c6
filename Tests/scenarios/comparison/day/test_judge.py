"""Tests the judge of the day with small made-up records. It starts no program."""

import random
import unittest

from scenarios.comparison.day.judge import FALSE_RESOLVED, LONE_RESTART, LONG_FOR, LOST_VOLUME, OTHER_CAUSE, score_days
from scenarios.comparison.day.record import Day, Diary, Message, Post
from scenarios.comparison.day.report import worse_figures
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
    draw_operations,
)

ALERT = Alert("ProbeFailed", "critical", "ns0", "db")


def firing_posts(begin, end):
    return [Post(at, ALERT, at + 240) for at in range(begin, end, 60)]


def page(at):
    return Message(at, "pager", "group", "node", [ALERT], [])


def resolution(at):
    return Message(at, "pager", "group", "node", [], [ALERT])


def figures(posts, messages, restart=None, incidents=((0, 9000),), length=2100, grace=0):
    """Scores one alert. The operation that `restart` names is at 600, so the alert expires at 800."""
    day = Day(
        length,
        [Incident(ALERT, *times) for times in incidents],
        [Operation(600, restart, 0, 0)] if restart else [],
        {"ours": Diary(messages=messages, resolve_grace=grace)},
        posts,
    )
    return score_days([day])["ours"].figures()


class OwedPages(unittest.TestCase):
    def test_a_posted_incident_without_a_page_was_never_told(self):
        self.assertEqual(figures(firing_posts(20, 2100), [])["never told"], 1)

    def test_an_incident_that_was_never_posted_owes_no_page(self):
        self.assertEqual(figures([], [])["(pages owed)"], 0)

    def test_a_late_first_post_does_not_count_as_the_delay_of_the_program(self):
        self.assertEqual(figures(firing_posts(900, 2100), [page(930)])["worst delay s"], 90)

    def test_no_page_is_owed_while_the_alert_has_expired(self):
        posts = firing_posts(20, 21) + firing_posts(1260, 2100)
        self.assertEqual(figures(posts, [page(1290)])["worst delay s"], 260 + 30)

    def test_a_second_failure_that_is_not_paged_is_shown(self):
        posts, incidents = firing_posts(20, 600) + firing_posts(1020, 2100), ((0, 620), (1000, 9000))
        self.assertEqual(figures(posts, [page(50)], "prometheus", incidents)["(continued without a page)"], 1)

    def test_a_much_later_failure_that_is_not_paged_was_never_told(self):
        posts, incidents = firing_posts(20, 600) + firing_posts(1420, 2100), ((0, 620), (1400, 9000))
        self.assertEqual(figures(posts, [page(50)], "prometheus", incidents)["never told"], 1)


class FalseResolved(unittest.TestCase):
    def test_each_is_counted_under_one_cause(self):
        for restart, posted_until, at, cause in [
            ("prometheus", 600, 900, LONE_RESTART),
            ("prometheus", 2100, 900, OTHER_CAUSE),
            ("joint", 600, 900, OTHER_CAUSE),
            ("joint", 600, 1600, LONG_FOR),
            ("joint", 2100, 1600, OTHER_CAUSE),
        ]:
            with self.subTest(restart=restart, posted_until=posted_until, at=at):
                score = figures(firing_posts(20, posted_until), [page(50), resolution(at)], restart)
                self.assertEqual(score[cause], 1)
                self.assertEqual(score[FALSE_RESOLVED], 1)

    def test_a_lost_volume_explains_only_what_a_single_node_has_not_listed_since(self):
        closing = Message(900, "pager", "group", "node", [], [ALERT._replace(pod="other")])
        for messages, cause in [
            ([page(50), closing], LOST_VOLUME),
            ([page(50), page(700), closing], OTHER_CAUSE),
            ([page(50), resolution(900)], OTHER_CAUSE),
            ([page(50), closing._replace(node="peer")], OTHER_CAUSE),
        ]:
            with self.subTest(messages=messages):
                self.assertEqual(figures(firing_posts(20, 2100), messages, "empty")[cause], 1)


class LostEnds(unittest.TestCase):
    def score(self, messages, posts=(), **options):
        posts = [*firing_posts(20, 600), *posts]
        return figures(posts, [page(50), *messages], "prometheus", ((0, 620),), **options)

    def test_a_resolution_at_the_expiry_is_not_late(self):
        self.assertEqual(self.score([resolution(900)])["(lost ends: resolved late)"], 0)

    def test_a_resolution_after_a_wait_is_late(self):
        score = self.score([resolution(1820)])
        self.assertEqual(score["(lost ends: resolved late)"], 1)
        self.assertEqual(score["(lost ends: worst delay s)"], 1200)

    def test_an_open_alert_is_waiting_if_the_grace_outlasts_the_day(self):
        self.assertEqual(self.score([], length=2400, grace=1500)["(lost ends: still waiting)"], 1)

    def test_an_open_alert_is_a_fault_once_the_wait_is_over(self):
        self.assertEqual(self.score([], length=2400)["lost ends: never resolved"], 1)
        self.assertEqual(self.score([], length=3000, grace=1500)["lost ends: never resolved"], 1)

    def test_the_grace_does_not_excuse_an_end_that_was_posted(self):
        self.assertEqual(self.score([], [Post(720, ALERT, 719)], grace=1500)["missing resolved"], 1)


class Verdict(unittest.TestCase):
    def worse(self, name, figure, value):
        columns = {name: value, "original": 20, "control": 22}
        table = {column: {"never told": 0, figure: count} for column, count in columns.items()}
        return worse_figures(table, name)

    def test_the_grace_allows_no_false_resolved(self):
        for cause in (LONE_RESTART, LONG_FOR, OTHER_CAUSE):
            self.assertEqual(self.worse("grace", cause, 0), [])
            self.assertEqual(self.worse("grace", cause, 1), [cause.strip("()")])

    def test_chance_excuses_an_untold_incident_only_without_the_grace(self):
        self.assertEqual(self.worse("ours", "never told", 23), [])
        self.assertEqual(self.worse("grace", "never told", 23), ["never told"])

    def test_without_the_grace_a_lone_restart_may_cost_as_much_as_in_alertmanager(self):
        self.assertEqual(self.worse("ours", LONE_RESTART, 23), [])
        self.assertEqual(self.worse("ours", LONE_RESTART, 30), [LONE_RESTART])

    def test_other_false_resolved_must_not_exceed_either_alertmanager(self):
        self.assertEqual(self.worse("ours", OTHER_CAUSE, 21), [OTHER_CAUSE])


class Script(unittest.TestCase):
    def test_the_wait_after_a_joint_restart_without_volumes_ends_before_the_day_and_the_long_for(self):
        for seed in range(20):
            operations = draw_operations(random.Random(seed), list(OPERATIONS), 3, 2100, "joint")
            last = [one for one in operations if one.name in SERVER_RESTARTS][-1]
            self.assertTrue(last.empties_prometheus)
            self.assertLess(last.at + OPERATIONS["joint"] + RESTART_WAIT, 2100)
        self.assertLess(RESTART_WAIT, ALL_RULES[LONG_RULE])

    def test_no_server_restarts_until_the_expiries_of_a_lone_restart_without_volumes_are_flushed(self):
        for seed in range(20):
            operations = draw_operations(random.Random(seed), list(OPERATIONS), 3, 2100, "prometheus")
            lone = next(one for one in operations if one.empties_prometheus)
            first = next(one for one in operations if one.name in SERVER_RESTARTS)
            self.assertLess(lone.at + 240 + GROUP_INTERVAL, first.at)


if __name__ == "__main__":
    unittest.main()
