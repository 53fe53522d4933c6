"""Measures many copies of examples/kubernetes/tenant.yaml, each with three members and 20 firing alerts."""

import re
import time
from pathlib import Path

import pytest

from scenarios.deployment.tenant_site import PODS, Tenant
from scenarios.support import eventually, free_port

pytestmark = [pytest.mark.on_request, pytest.mark.part("tenants-cost")]

# In seconds. Senders post each alert once in this time.
PERIOD = 60
ROUNDS = 2


def alerts(evaluation):
    def alert(number):
        labels = {"alertname": f"Failure{number % 4}", "service": "cart", "pod": f"cart-7d9f8b6c5-{number}"}
        labels |= {f"label_{index}": f"a-usual-value-{index}" for index in range(9)}
        description = f"{evaluation * 7 + number} requests of the last five minutes have failed."
        return {"labels": labels, "annotations": {"summary": "Requests fail.", "description": description}}

    return [{"labels": {"alertname": "TenantWatchdog"}}, *map(alert, range(20))]


def total(machine, file, name):
    """The sum of one line of /proc over all servers."""
    texts = [Path(f"/proc/{process.pid}/{file}").read_text() for process in machine.processes.values()]
    return sum(int(re.findall(rf"(?m)^{name}:\s+(\d+)", text)[0]) for text in texts)


def cpu_seconds(machine):
    # Linux numbers the CPU clock of a process like this; the ticks in /proc are too coarse.
    return sum(time.clock_gettime(~process.pid << 3 | 2) for process in machine.processes.values())


@pytest.mark.exclusive
@pytest.mark.prints_results
@pytest.mark.timeout(3600)
def test_many_tenants_notify_and_their_cost_is_measured(machine, amserver, pytestconfig):
    count = pytestconfig.getoption("count") or 100
    tenant, client = Tenant(machine, amserver), machine.client()
    ports = [free_port() for _ in range(count)]
    for port in ports:
        tenant.start_members(f"tenant-{port}", port)

    def evaluate(number):
        for port in ports:
            for host in PODS["shop"]:
                client.post(f"http://{host}:{port}/api/v2/alerts", json=alerts(number)).raise_for_status()

    evaluate(0)
    eventually("five groups of each tenant have notified", lambda: len(tenant.pagers.requests) >= 5 * count)
    start, used, written = time.monotonic(), cpu_seconds(machine), total(machine, "io", "write_bytes")
    for number in range(1, ROUNDS + 1):
        evaluate(number)
        time.sleep(max(0, start + number * PERIOD - time.monotonic()))
    seconds = time.monotonic() - start
    print(f"{count} tenants, {len(machine.processes)} servers, {len(tenant.pagers.requests)} notifications")
    print(f"anonymous memory: {total(machine, 'status', 'RssAnon') / 1024:.0f} MiB")
    print(f"with shared code (PSS): {total(machine, 'smaps_rollup', 'Pss') / 1024:.0f} MiB")
    print(f"CPU: {(cpu_seconds(machine) - used) / seconds:.2f} cores")
    print(f"threads: {total(machine, 'status', 'Threads')}")
    print(f"written: {(total(machine, 'io', 'write_bytes') - written) / seconds / 1024:.0f} KiB/s")
