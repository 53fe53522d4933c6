"""amtool's completion in an interactive zsh, loaded in each way that the manual gives."""

import os
import pty
import select
import subprocess

import pytest

from scenarios.support import tools
from scenarios.support.waiting import TIMEOUT

pytestmark = pytest.mark.ci

COMPINIT = "autoload -U compinit; compinit -u -D"
SETUPS = {
    "installed": f"amtool --completion-script-zsh >functions/_amtool; fpath=(~/functions $fpath); {COMPINIT}",
    "sourced": f"{COMPINIT}; source <(amtool --completion-script-zsh)",
}
# Ctrl-T prints the edited line in brackets, and clears it.
SHOW_LINE = 'show() { print -r "[[$BUFFER]]"; BUFFER= }; zle -N show; bindkey "^T" show; PS1="ready> "'


def read_until(terminal, end):
    text = b""
    while end not in text:
        assert select.select([terminal], [], [], TIMEOUT)[0], f"zsh has printed only {text}"
        text += os.read(terminal, 4096)
    return text.decode()


@pytest.mark.parametrize("setup", SETUPS)
def test_each_tab_completes_from_the_first_on(setup, amtool, tmp_path, exit_stack):
    tools.debian_packages("zsh")
    for folder in ("bin", "functions"):
        (tmp_path / folder).mkdir()
    (tmp_path / "bin/amtool").symlink_to(amtool)
    (tmp_path / "routes.yml").touch()
    (tmp_path / ".zshrc").write_text(f"{SETUPS[setup]}\n{SHOW_LINE}\n")
    terminal, device = pty.openpty()
    exit_stack.callback(os.close, terminal)
    environment = {"HOME": str(tmp_path), "PATH": f"{tmp_path}/bin:{os.environ['PATH']}", "TERM": "dumb"}
    command = ["setsid", "--ctty", "zsh", "--no-globalrcs", "--interactive"]
    shell = subprocess.Popen(
        command, stdin=device, stdout=device, stderr=device, cwd=tmp_path, env=environment
    )
    os.close(device)
    exit_stack.callback(shell.wait)
    exit_stack.callback(shell.kill)
    # zsh reports errors of the script before its first prompt.
    assert "amtool" not in read_until(terminal, b"ready> ")

    def completed(line):
        os.write(terminal, f"{line}\t\x14".encode())
        return read_until(terminal, b"]]").partition("[[")[2].partition("]]")[0].strip()

    assert completed("amtool sil") == "amtool silence"
    assert completed("amtool silence qu") == "amtool silence query"
    assert completed("amtool silence query --expi") == "amtool silence query --expired"
    assert completed("amtool check-config rou") == "amtool check-config routes.yml"
