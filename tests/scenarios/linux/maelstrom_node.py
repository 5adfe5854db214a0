#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""A node for all of Maelstrom's workloads. For g-set, give it that word as its argument.

It spreads broadcasts by gossip, and keeps all other state in the service lin-kv.
"""
import json
import queue
import sys
import threading

STORE = "lin-kv"
lock = threading.Lock()
answers = []  # a queue for each request of this node
node = {"messages": set()}


def send(dest, body):
    with lock:
        print(json.dumps({"src": node["node_id"], "dest": dest, "body": body}), flush=True)


def call(dest, timeout=None, **body):
    box = queue.SimpleQueue()
    with lock:
        body["msg_id"] = len(answers)
        answers.append(box)
    send(dest, body)
    return box.get(timeout=timeout)


def update(key, change):
    """Lets `change` work on a stored dictionary, atomically, and returns its result."""
    while True:
        old = call(STORE, type="read", key=key).get("value", {})
        new = json.loads(json.dumps(old))
        result = change(new)
        swap = {"key": key, "from": old, "to": new, "create_if_not_exists": True}
        if new == old or call(STORE, type="cas", **swap)["type"] == "cas_ok":
            return result


def append(state, key, value):
    state.setdefault(key, []).append(value)
    return len(state[key]) - 1


def transact(state, parts):
    for name, key, value in parts:
        if name == "append":
            state[str(key)] = state.get(str(key), []) + [value]
        elif name == "w":
            state[str(key)] = value
        yield [name, key, state.get(str(key)) if name == "r" else value]


def gossip(peer, message):
    while True:
        try:
            return call(peer, 1, type="broadcast", message=message)
        except queue.Empty:
            continue


def broadcast(sender, message):
    if message not in node["messages"]:
        node["messages"].add(message)
        for peer in node["topology"][node["node_id"]]:
            if peer != sender:
                threading.Thread(target=gossip, args=(peer, message)).start()


def answer(sender, body):
    match body["type"]:
        case "init" | "topology":
            node.update(body)
        case "echo":
            return {"echo": body["echo"]}
        case "generate":
            return {"id": call("lin-tso", type="ts")["ts"]}
        case "broadcast":
            broadcast(sender, body["message"])
        case "read" | "write" | "cas" if "key" in body:
            return call(STORE, **body)
        case "read" if "topology" in node:
            return {"messages": list(node["messages"])}
        case "read":
            items = update("adds", dict).get("all", [])
            return {"value": items if "g-set" in sys.argv else sum(items)}
        case "add":
            update("adds", lambda state: append(state, "all", body.get("element", body.get("delta"))))
        case "txn":
            return {"txn": update("rows", lambda state: list(transact(state, body["txn"])))}
        case "send":
            return {"offset": update("logs", lambda state: append(state, body["key"], body["msg"]))}
        case "poll":
            logs = update("logs", dict)
            return {"msgs": {key: list(enumerate(logs.get(key, [])))[offset:]
                             for key, offset in body["offsets"].items()}}
        case "commit_offsets":
            update("offsets", lambda state: state.update(body["offsets"]))
        case "list_committed_offsets":
            return {"offsets": update("offsets", dict)}
    return {}


def serve(sender, body):
    send(sender, {"type": body["type"] + "_ok", **answer(sender, body), "in_reply_to": body["msg_id"]})


for line in sys.stdin:
    received = json.loads(line)
    if "in_reply_to" in received["body"]:
        answers[received["body"]["in_reply_to"]].put(received["body"])
    else:
        threading.Thread(target=serve, args=(received["src"], received["body"])).start()
