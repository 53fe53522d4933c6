#!/bin/bash
# Lints Swift, Python, the packaging code and the shell scripts, for `make lint` and `make test`.
# The web interface and the workflows have their own linters. $1: the name of the suite of JUnit files.
# Without it, the last line is "N passed, N failed". The exit status is 0 only if nothing failed.
# shellcheck disable=SC2317,SC2329 # `check` calls the functions.
set -u -o pipefail
cd "$(dirname "$0")/.." || exit
# shellcheck source=/dev/null
source scripts/steps.sh "${1:-lint}"

# These are older than the use of ShellCheck. Add no name: a new script passes it.
exempt=(.ci/run Tests/Bench/run.sh Tests/Conformance/demo.sh Tests/Conformance/setup.sh scripts/test.sh)

# Prints the files that end in .sh, and those without an extension that begin with the path of a shell.
shell_scripts() {
    local file
    find . \( -name .git -o -name '.build*' -o -path ./data -o -path ./dist \) -prune -o \
        -type f \( -name '*.sh' -o ! -name '*.*' \) -printf '%P\n' | sort |
        while read -r file; do
            [[ " ${exempt[*]} " != *" $file "* ]] || continue
            if [[ $file == *.sh || $(head -c 64 "$file" | tr -d '\0' | head -1) =~ ^#!.*[/\ ](ba|da)?sh( |$) ]]; then
                echo "$file"
            fi
        done
}

lint_shell() {
    scripts/install-packages.sh shellcheck && shell_scripts | xargs --delimiter='\n' shellcheck --external-sources
}

check "lint of Swift" scripts/swift-format.sh lint --strict || echo "lint: make format corrects most of it" >&2
check "lint of Python" scripts/lint-python.sh
# A missing linter is no reason to ask a user for root's password. CI installs it.
if [ -n "${CI:-}" ] || command -v shellcheck >/dev/null; then
    check "lint of shell scripts" lint_shell
else
    skip "lint of shell scripts" "ShellCheck is not installed (Debian package: shellcheck)"
fi
junit skipped "${results:?}"
# A caller that names the suite counts these results in its own last line.
if [ $# = 0 ]; then finish; else finish >/dev/null; fi
