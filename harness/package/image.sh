#!/usr/bin/env bash
# image.sh ROOT NAME FILE: packs the folder ROOT as the image NAME, in the format of `docker save`.
# It needs no container engine. CMD may be the default command of the image, as a JSON list.
set -euo pipefail
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
tar -C "$1" --owner=0 --group=0 --numeric-owner -cf "$work/layer.tar" .
layer=$(sha256sum <"$work/layer.tar" | cut -d ' ' -f 1)
cat >"$work/config.json" <<END
{"architecture": "$(uname -m | sed 's/x86_64/amd64/; s/aarch64/arm64/')", "os": "linux",
 "config": {"Env": ["PATH=/usr/local/bin:/usr/bin:/bin"], "Cmd": ${CMD:-null}},
 "rootfs": {"type": "layers", "diff_ids": ["sha256:$layer"]}}
END
cat >"$work/manifest.json" <<END
[{"Config": "config.json", "RepoTags": ["$2"], "Layers": ["layer.tar"]}]
END
tar -C "$work" --owner=0 --group=0 -cf "$3" manifest.json config.json layer.tar
