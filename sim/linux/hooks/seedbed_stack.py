# SPDX-License-Identifier: Apache-2.0
"""Writes the stack of the work that has just sent to the descriptor FD."""
from __future__ import annotations

import gc
import glob
import os
import sys
from typing import Any, Iterator

asyncio: Any = sys.modules.get("asyncio")
# The public list has only one loop, and the waiting one may be in another thread.
TASKS = [one for one in gc.get_objects() if issubclass(type(one), asyncio.Task)] if asyncio else []


def outwards(frame: Any) -> Iterator[Any]:
    while frame:
        yield frame
        frame = frame.f_back


def suspended(task: Any) -> list[Any]:
    frames: list[Any] = []
    step = task.get_coro()
    while getattr(step, "cr_frame", None):
        frames.insert(0, step.cr_frame)
        step = step.cr_await
    return frames


def awaiting(future: Any) -> list[Any]:
    """Returns the frames that wait for future, also through gather() and the like."""
    futures = [future]
    for one in futures:
        tasks = [task for task in TASKS if task._fut_waiter is one]
        if tasks:
            return suspended(tasks[0]) + awaiting(tasks[0]) if len(tasks) == 1 else []
        calls = getattr(one, "_done_callbacks", None)
        for call in calls or [pair[0] for pair in getattr(one, "_callbacks", None) or ()]:
            held = gc.get_referents(getattr(call, "args", ()), *getattr(call, "__closure__", None) or ())
            futures += [it for it in held if TASKS and asyncio.isfuture(it) and it not in futures]
    return []


def holds_socket(task: Any) -> bool:
    near = [frame.f_locals.get("self") for frame in suspended(task)[:3]]
    near += gc.get_referents(*near)
    # A prepared statement has a connection, which has the transport.
    near += gc.get_referents(*near)
    sockets = [one.get_extra_info("socket") for one in near if hasattr(type(one), "get_extra_info")]
    return any(one and one.fileno() == globals()["FD"] for one in sockets)


def stack(top: Any) -> Iterator[Any]:
    loop = asyncio and asyncio._get_running_loop()
    task = loop and asyncio.current_task()
    if loop and not task:
        # uvloop sends after the task has begun to wait.
        tasks = list(filter(holds_socket, TASKS))
        yield from suspended(tasks[0]) + awaiting(tasks[0]) if len(tasks) == 1 else []
        return
    for frame in outwards(top):
        yield frame
        work = frame.f_code.co_name == "run" and frame.f_locals.get("self")
        if type(work).__name__ == "_WorkItem" or task and frame is task.get_coro().cr_frame:
            yield from awaiting(getattr(work, "future", task))
            return


def lines(top: Any) -> Iterator[str]:
    # `pip install --target` puts libraries into any folder.
    installed = {os.path.abspath(os.path.join(folder, row.split(",")[0]))
                 for folder in map(str, sys.path) if not folder.endswith("-packages")
                 for record in glob.glob(os.path.join(folder, "*.dist-info/RECORD")) for row in open(record)}
    for outer in stack(top):
        # SQLAlchemy awaits on behalf of a greenlet.
        inner = outer.f_code.co_name == "greenlet_spawn" and outer.f_locals.get("context")
        for frame in [*outwards(getattr(inner, "gr_frame", None)), outer]:
            name = frame.f_code.co_filename
            library = not os.path.exists(name) or os.path.abspath(name) in installed
            name = name if library else os.path.abspath(name)
            yield f"{name}\t{frame.f_lineno}\t{frame.f_code.co_name}" + "\t-" * library + "\n"


os.write(0x5EEDBED, "".join(lines(sys._getframe(1).f_back)).encode(errors="replace"))
