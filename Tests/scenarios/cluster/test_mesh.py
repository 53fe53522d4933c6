"""Runs scenes with clusters of AMServer, of Alertmanager, and of both.

    make conform ARGS="mesh --only talk,split --mix OAA"

A mix such as OAA has the program of each node by its position: O for AMServer, A for Alertmanager. For
`files` and `rolling` it has the programs in the order of their use. --baseline uses only Alertmanager, which
shows whether the scene itself is at fault. MESH_KEEP=1 keeps the directories with the logs.
"""

import pytest

import mesh_keys
import mesh_on_call
import mesh_scenes
import mesh_worlds
from mesh_nodes import ALERTMANAGER
from scenarios.cluster import exchange, sharing

pytestmark = [pytest.mark.part("mesh"), pytest.mark.prints_results]

# The function and the default mixes of each scene.
SCENES = {
    "rolling": (mesh_scenes.rolling, "AAAO OOOA"),
    "talk": (mesh_scenes.talk, "OAA AOA AAO OOA OAO AOO OOO"),
    "exchange": (exchange.exchange, "OA AO"),
    "on-call": (mesh_on_call.on_call, "AOA OOA OOO"),
    "names": (mesh_worlds.names, "OAA AOO OOO"),
    "company": (mesh_worlds.company, "AAO AOO OAA"),
    "files": (mesh_scenes.files, "AOA OAO"),
    "balancer": (mesh_worlds.balancer, "OOO"),
    "announcers": (sharing.announcers, "OOO"),
    "tls": (mesh_worlds.tls, "OAO AOA OOO"),
    "split": (mesh_worlds.split, "OOO OAA AOO"),
    "keys": (mesh_keys.keys, "OAA AOA"),
    "loss": (mesh_worlds.loss, "OOO OAA AOO"),
    "crash-before": (mesh_scenes.crash_before, "OAA AOA OOO"),
    "crash-during": (mesh_scenes.crash_during, "OAA AOA OOO"),
    "crash-after": (mesh_scenes.crash_after, "OAA AOA OOO"),
    "goodbye": (mesh_scenes.goodbye, "OOO OAA"),
    "crossing": (mesh_scenes.crossing, "OOO"),
    "outage": (mesh_scenes.outage, "OOO AOO"),
    "large": (mesh_scenes.large, "OOO OAA AOO"),
    "late": (mesh_worlds.late, "OOO AAO OOA"),
}
# The mixes of --baseline, where they are not AAA. Scenes that Alertmanager cannot pass have none.
BASELINES = {"rolling": "AAAA", "exchange": "AA", "balancer": "", "announcers": "", "on-call": ""}
MARKERS = {
    # Its mixes share one measurement of a cluster of Alertmanager, if they run in the same process.
    "company": [pytest.mark.xdist_group("company")],
    "split": [pytest.mark.root],
    "loss": [pytest.mark.root],
    "exchange": [pytest.mark.exclusive],
    "large": [pytest.mark.exclusive],
    "late": [pytest.mark.exclusive],
}


def pytest_generate_tests(metafunc):
    option, cases = metafunc.config.getoption, []
    for name, (scene, defaults) in SCENES.items():
        mixes = BASELINES.get(name, "AAA") if option("baseline") else option("mix") or defaults
        for mix in mixes.replace(",", " ").split():
            marks = [pytest.mark.ci if name == "exchange" else pytest.mark.weekly, *MARKERS.get(name, ())]
            if ALERTMANAGER in mix:
                marks.append(pytest.mark.alertmanager)
            cases.append(pytest.param(scene, mix, marks=marks, id=f"{name}-{mix}"))
    metafunc.parametrize(("scene", "mix"), cases)


def test_all_checks_of_the_scene_hold(run_scene, scene, mix):
    failures = run_scene(scene, mix)
    assert not failures, "\n".join(failures)
