# SPDX-License-Identifier: Apache-2.0
"""Usage: mock_engine.py STORE ARGUMENT...

Answers as Docker with the containerd store does. STORE is an OCI layout of
make_image.py, in which the last image with a name has that name. $BUILDS
changes all ids. $SAVE may be "first" (only that image) or "hollow" (no layers).
$INSPECT is a member to falsify. With $SLOW, an export takes so many seconds, and
an inspection takes four.
Each verb is appended to STORE.calls.
"""
import hashlib
import io
import json
import os
import pathlib
import stat
import sys
import tarfile
import time

store = pathlib.Path(sys.argv[1])
verb, *names = [word for word in sys.argv[2:] if word != "image" and word[0] != "-"]
with open(f"{store}.calls", "a") as calls:
    print(verb, file=calls)


def blob(item):
    return (store / "blobs" / item["digest"].replace(":", "/")).read_bytes()


images, parts = {}, {}
for item in json.loads((store / "index.json").read_text())["manifests"][::-1]:
    index = blob(item) + b" " * int(os.environ.get("BUILDS", 0))
    inner = json.loads(index)["manifests"][0]
    manifest = json.loads(blob(inner))
    config = json.loads(blob(manifest["config"]))
    own = "sha256:" + hashlib.sha256(index).hexdigest()
    tag = item["annotations"]["org.opencontainers.image.ref.name"]
    images[own] = {"Id": own, "RepoTags": [] if tag in images else [tag],
                   "Created": config.get("created", ""), "Config": config["config"],
                   "RootFS": {"Layers": config["rootfs"]["diff_ids"]}, "Os": "linux",
                   "Architecture": config["architecture"]}
    if os.environ.get("INSPECT") in images[own]:
        images[own][os.environ["INSPECT"]] = {"Layers": ["other"], "Cmd": ["other"]}
    images.setdefault(tag, images[own])
    layers = [] if os.environ.get("SAVE") == "hollow" else manifest["layers"]
    parts[own] = {one["digest"]: blob(one) for one in [inner, manifest["config"], *layers]}
    parts[own][own] = index

if verb == "images":
    print(*parts, sep="\n")
elif verb == "inspect":
    time.sleep(4 * ("SLOW" in os.environ))
    print(json.dumps([images.get(name) or images.get(name + ":latest") or
                      sys.exit("No such image: " + name) for name in names]))
else:
    assert stat.S_ISFIFO(os.fstat(1).st_mode), "a snap may write only to a pipe"
    time.sleep(int(os.environ.get("SLOW", 0)))
    names = names[:1] if os.environ.get("SAVE") == "first" else names
    files = {"blobs/" + digest.replace(":", "/"): data
             for name in names for digest, data in parts[name].items()}
    files["index.json"] = json.dumps({"manifests": [{"digest": one} for one in names]}).encode()
    with tarfile.open(fileobj=sys.stdout.buffer, mode="w|") as archive:
        for path, data in files.items():
            info = tarfile.TarInfo(path)
            info.size = len(data)
            archive.addfile(info, io.BytesIO(data))
