# SPDX-License-Identifier: Apache-2.0
"""Usage: make_image.py oci|docker PATH NAME CONFIG <ENTRIES

Adds an image to the OCI layout PATH, or writes an archive as `docker save`
does. CONFIG is the JSON of its "config". Each line of ENTRIES is "layer", or
"TYPE MODE OWNER PATH ARGUMENT". The types are f (with a text), c (a copy of a
file), d, l (symbolic link), h (hard link) and b (a huge size without bytes).
$LAYER_SIZE cuts the last layer to so many bytes. $FILE_TIME dates the files.
$CREATED is the image's date.
"""
import gzip
import hashlib
import io
import json
import os
import sys
import tarfile

TYPES = {"d": tarfile.DIRTYPE, "l": tarfile.SYMTYPE, "h": tarfile.LNKTYPE}


def entry(line):
    kind, mode, owner, path, argument = (line.split(" ", 4) + [""])[:5]
    info = tarfile.TarInfo(path)
    info.type = TYPES.get(kind, tarfile.REGTYPE)
    info.mode, info.uid, info.gid = int(mode, 8), int(owner), int(owner)
    info.mtime = int(os.environ.get("FILE_TIME", 1234567890))
    data = b""
    if kind == "c":
        with open(argument, "rb") as file:
            data = file.read()
    elif kind == "f":
        data = argument.replace("\\n", "\n").encode() + b"\n"
    elif kind in "lh":
        info.linkname = argument
    info.size = 1 << 40 if kind == "b" else len(data)
    return info.tobuf(tarfile.PAX_FORMAT) + data + bytes(-len(data) % 512)


def digest(data):
    return "sha256:" + hashlib.sha256(data).hexdigest()


def write_oci(path, name, config, layers):
    def blob(data, kind):
        with open(f"{path}/blobs/{digest(data).replace(':', '/')}", "wb") as file:
            file.write(data)
        return {"mediaType": "application/vnd.oci.image." + kind,
                "digest": digest(data), "size": len(data)}

    os.makedirs(path + "/blobs/sha256", exist_ok=True)
    manifest = {"schemaVersion": 2, "config": blob(config, "config.v1+json"),
                "layers": [blob(gzip.compress(one, 1, mtime=0), "layer.v1.tar+gzip")
                           for one in layers]}
    inner = [blob(json.dumps(manifest).encode(), "manifest.v1+json"),
             {"digest": digest(b"another platform, which was not copied")}]
    outer = blob(json.dumps({"manifests": inner}).encode(), "index.v1+json")
    outer["annotations"] = {"org.opencontainers.image.ref.name": name}
    index = {"schemaVersion": 2, "manifests": []}
    if os.path.exists(path + "/index.json"):
        with open(path + "/index.json") as file:
            index = json.load(file)
    index["manifests"].append(outer)
    with open(path + "/index.json", "w") as file:
        json.dump(index, file)


def write_docker(path, name, config, layers):
    files = {f"{i}/layer.tar": one for i, one in enumerate(layers)}
    manifest = [{"Config": "c.json", "RepoTags": [name], "Layers": list(files)}]
    files.update({"c.json": config, "manifest.json": json.dumps(manifest).encode()})
    with tarfile.open(path, "w") as archive:
        for inside, data in files.items():
            info = tarfile.TarInfo(inside)
            info.size = len(data)
            archive.addfile(info, io.BytesIO(data))


def main(form, path, name, config):
    layers = [b"".join(map(entry, part.strip().splitlines())) + bytes(1024)
              for part in sys.stdin.buffer.read().decode().split("layer\n")]
    layers[-1] = layers[-1][:int(os.environ.get("LAYER_SIZE", len(layers[-1])))]
    whole = json.dumps({
        "os": "linux", "architecture": os.environ.get("PLATFORM", "amd64"),
        "config": json.loads(config),
        **({"created": os.environ["CREATED"]} if "CREATED" in os.environ else {}),
        "rootfs": {"type": "layers", "diff_ids": list(map(digest, layers))}})
    (write_oci if form == "oci" else write_docker)(path, name, whole.encode(), layers)
    print(digest(whole.encode()))


main(*sys.argv[1:])
