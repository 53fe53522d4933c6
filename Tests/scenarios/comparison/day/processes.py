"""The clock of a day, and the processes that run in it."""

from __future__ import annotations

import json
import math
import shutil
import signal
import subprocess
import threading
import time
import urllib.request
from dataclasses import dataclass, field
from pathlib import Path

from mesh_nodes import ports_lock
from scenarios.comparison.day.record import Day
from scenarios.support import eventually, free_port, stamp


def free_address() -> str:
    return f"127.0.0.1:{free_port()}"


class Clock:
    def __init__(self, speed: float) -> None:
        self.speed, self.zero, self.is_over = speed, math.inf, threading.Event()

    def now(self) -> float:
        return max(-1, (time.monotonic() - self.zero) * self.speed)

    def sleep(self, seconds: float) -> None:
        if self.is_over.wait(max(0, seconds / self.speed)):
            raise RuntimeError("the day was cut short")

    def sleep_until(self, at: float) -> None:
        self.sleep(at - self.now())

    def span(self, seconds: float) -> str:
        return f"{round(seconds * 1000 / self.speed)}ms"

    def stamp(self, at: float) -> str:
        return stamp(time.time() + (at - self.now()) / self.speed)


@dataclass
class World:
    day: Day
    clock: Clock
    folder: Path
    address: str  # Of the exporter and the receivers.
    processes: list[Process] = field(default_factory=list)


class Process:
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))

    def __init__(self, world: World, name: str, command: list[str]) -> None:
        self.address, self.folder = free_address(), world.folder / name
        self.command = command + [f"--web.listen-address={self.address}", "--config.file=config.yml"]
        self.running: subprocess.Popen[bytes] | None = None
        self.folder.mkdir()
        world.processes.append(self)

    def write(self, content: object, name: str = "config.yml") -> None:
        (self.folder / name).write_text(json.dumps(content, indent=1))

    def ask(self, method: str, path: str, body: object = None) -> bytes:
        request = urllib.request.Request(
            f"http://{self.address}{path}",
            json.dumps(body).encode() if body else None,
            {"Content-Type": "application/json"},
            method=method,
        )
        with self.opener.open(request, timeout=120) as answer:
            return bytes(answer.read())

    def start(self) -> None:
        # Until its exec, the child would keep a port open that another day is just testing.
        with ports_lock, open(self.folder / "log", "ab") as log:
            # Linux shares the processor by session ID, so one program's start does not stall the others.
            self.running = subprocess.Popen(
                self.command, cwd=self.folder, stdout=log, stderr=log, start_new_session=True
            )

    def check(self) -> None:
        if self.running and self.running.poll() is not None:
            raise RuntimeError(f"{self.folder.name} has ended: {(self.folder / 'log').read_text()[-400:]!r}")

    def is_ready(self) -> bool:
        self.check()
        try:
            self.ask("GET", "/-/ready")
        except OSError:
            return False
        return True

    def wait_until_ready(self) -> None:
        eventually(f"{self.folder.name} is ready", self.is_ready, timeout=120, interval=0.1)

    def stop(self, how: signal.Signals = signal.SIGTERM) -> None:
        if self.running:
            self.running.send_signal(how)
            self.running.wait(60)
            self.running = None


def restart(
    processes: list[Process],
    clock: Clock,
    pause: float,
    how: signal.Signals = signal.SIGTERM,
    is_emptied: bool = False,
) -> None:
    back_at = clock.now() + pause
    for process in processes:
        process.check()
        process.stop(how)
        if is_emptied:
            shutil.rmtree(process.folder / "data")
    clock.sleep_until(back_at)
    for process in processes:
        process.start()
    for process in processes:
        process.wait_until_ready()
