#!/bin/bash
# Writes the reference pages that follow from declarations: docs/reference/flags.md from the server's help, docs/reference/integrations.md
# from the integrations' keys, and the manual page from amtool's help.
set -eu -o pipefail
cd "$(dirname "$0")/.."
scripts/swift.sh debug build --product amserver >/dev/null
scripts/swift.sh debug build --product amtool >/dev/null

# Prints a page up to the line that marks its generated part.
kept() { sed '/^<!-- generated/q' "docs/reference/$1.md"; }

mkdir -p docs/man
.build/debug/amtool --help-man >docs/man/amtool.1
{
    kept flags
    for command in "" check-config test-receiver export-state backup; do
        echo
        echo "## amserver${command:+ $command}"
        echo
        echo '```'
        # shellcheck disable=SC2086
        COLUMNS=80 .build/debug/amserver $command --help 2>&1
        echo '```'
    done
} >docs/flags.new
{
    kept integrations
    python3 scripts/integration_tables.py
} >docs/integrations.new
for page in flags integrations; do mv "docs/$page.new" "docs/reference/$page.md"; done
python3 scripts/include_examples.py
echo "docs: docs/reference/flags.md, docs/reference/integrations.md and docs/man/amtool.1 are written"
