#!/bin/bash
# Copies the programs of `make programs` to DESTDIR/PREFIX/bin. It calls neither swift nor git, which sudo may lack.
set -eu
cd "$(dirname "$0")/.."

programs=(.build-release/release/{amserver,amtool})
for program in "${programs[@]}"; do
    [ -x "$program" ] && continue
    echo "install: $program is missing. Run \`make programs\` first, without sudo." >&2
    exit 1
done

# zsh and dash do not expand the tilde of `make install PREFIX=~/.local`.
directory=${DESTDIR:-}${PREFIX-/usr/local}/bin
install -D --verbose --mode=755 --target-directory="${directory/#\~\//$HOME/}" "${programs[@]}"
