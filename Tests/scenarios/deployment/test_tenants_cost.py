"""Measures many copies of examples/kubernetes/tenant.yaml, each with three members and 20 firing alerts.

tenants_cost.py AMSERVER [TENANTS]
"""

import re
import sys
import time
from pathlib import Path

from scenarios.support.machine import Machine, eventually
from scenarios.deployment.test_tenants import PODS, Tenant

# In seconds. Senders post each alert once in this time.
PERIOD = 60
ROUNDS = 2


def alerts(evaluation: int) -> list[object]:
    def alert(number: int) -> object:
        labels = {"alertname": f"Failure{number % 4}", "service": "cart", "pod": f"cart-7d9f8b6c5-{number}"}
        labels |= {f"label_{index}": f"a-usual-value-{index}" for index in range(9)}
        description = f"{evaluation * 7 + number} requests of the last five minutes have failed."
        return {"labels": labels, "annotations": {"summary": "Requests fail.", "description": description}}

    return [{"labels": {"alertname": "TenantWatchdog"}}, *map(alert, range(20))]


def total(machine: Machine, file: str, name: str) -> int:
    """The sum of one line of /proc over all servers."""
    texts = [Path(f"/proc/{process.pid}/{file}").read_text() for process in machine.processes.values()]
    return sum(int(re.findall(rf"(?m)^{name}:\s+(\d+)", text)[0]) for text in texts)


def processor_seconds(machine: Machine) -> float:
    # Linux numbers the processor clock of a process like this; the ticks in /proc are too coarse.
    return sum(time.clock_gettime(~process.pid << 3 | 2) for process in machine.processes.values())


def main(amserver: str, count: str = "100") -> None:
    with Machine() as machine:
        tenant, client = Tenant(machine, Path(amserver).absolute()), machine.client()
        ports = [machine.port() for _ in range(int(count))]
        for port in ports:
            tenant.start_members(f"tenant-{port}", port)

        def evaluate(number: int) -> None:
            for port in ports:
                for host in PODS["shop"]:
                    client.post(f"http://{host}:{port}/api/v2/alerts", json=alerts(number)).raise_for_status()

        evaluate(0)
        eventually(
            "five groups of each tenant have notified", lambda: len(tenant.pagers.received) >= 5 * len(ports)
        )
        start, used, written = (
            time.monotonic(),
            processor_seconds(machine),
            total(machine, "io", "write_bytes"),
        )
        for number in range(1, ROUNDS + 1):
            evaluate(number)
            time.sleep(max(0, start + number * PERIOD - time.monotonic()))
        seconds = time.monotonic() - start
        print(
            f"{count} tenants, {len(machine.processes)} servers, {len(tenant.pagers.received)} notifications"
        )
        print(f"anonymous memory: {total(machine, 'status', 'RssAnon') / 1024:.0f} MiB")
        print(f"with shared code (PSS): {total(machine, 'smaps_rollup', 'Pss') / 1024:.0f} MiB")
        print(f"processor: {(processor_seconds(machine) - used) / seconds:.2f} cores")
        print(f"threads: {total(machine, 'status', 'Threads')}")
        print(f"written: {(total(machine, 'io', 'write_bytes') - written) / seconds / 1024:.0f} KiB/s")


if __name__ == "__main__":
    main(*sys.argv[1:])
