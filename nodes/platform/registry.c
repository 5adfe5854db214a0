/* SPDX-License-Identifier: Apache-2.0 */
/* The service "registry" of proto/registry.proto. A process has a row exactly
 * as long as it has a name. */
#include "nodes/bugs.h"
#include "nodes/platform/platform.h"
#include "proto/registry.pb-c.h"

#define LIST_MAX 1000u

typedef Registry__Name Name;
typedef Registry__Process Process;

TABLE(names, Name, registry__name, .shape.key = "namespace name",
      .shape.indexes = {"pid"});
TIMED_TABLE(processes, Process, registry__process, lease_ended,
            .shape.key = "pid");

static Name *
need_name(Call *call, const Name *in)
{
    return OR_FAIL(GET(names, .namespace_ = in->namespace_, .name = in->name),
                   "not_found", "no process has the name %s", in->name);
}

static void
remove_name(Call *call, Name *name)
{
    REMOVE_ROW(names, name);
    PUBLISH(unregistered, name);
}

static void
end_process(Call *call, Process *process, char *reason)
{
    EACH (name, names, "pid", .pid = process->pid) {
        remove_name(call, name);
        if (BUG(REGISTRY_NAME_OUTLIVES)) {
            break;
        }
    }
    g_assert(FIRST(names, "pid", .pid = process->pid) == NULL);
    REMOVE_ROW(processes, process);
    process->problem = reason;
    PUBLISH(unmonitored, process);
}

static void
lease_ended(Call *call, Process *process)
{
    g_assert(process->deadline <= call->now);
    end_process(call, process, "lease");
}

static void
renew(Call *call, Process *process, SimTime lease)
{
    process->lease = platform_time(call, lease)
                         ?: (process->lease ?: call_setting(call, "lease"));
    process->deadline = call->now + process->lease;
    PUT(processes, process);
}

OPERATION(register, Registry__Name)
{
    Name *old = GET(names, .namespace_ = in->namespace_,
                    .name = platform_name(call, in->name));
    Process *known = GET(processes, .pid = in->pid);
    Process *process = known ?: NEW(Process, .pid = in->pid);

    REQUIRE(*in->namespace_ == '\0' || platform_is_name(in->namespace_),
            "invalid", "a namespace has up to 255 bytes");
    REQUIRE(platform_is_name(in->pid), "invalid_pid",
            "a pid has 1 to 255 bytes");
    REQUIRE(old == NULL || (!in->only_new && strcmp(old->pid, in->pid) == 0),
            "already_registered", "%s", old->pid);
    renew(call, process, in->lease);
    PUT(names, (Name *)in);
    if (known == NULL) {
        PUBLISH(monitored, process);
    }
    if (old == NULL) {
        PUBLISH(registered, in);
    }
    ANSWER(in);
}

OPERATION(unregister, Registry__Name)
{
    Name *name = need_name(call, in);

    remove_name(call, name);
    if (FIRST(names, "pid", .pid = name->pid) == NULL) {
        end_process(call, NEED(processes, .pid = name->pid), "unregistered");
    }
    ANSWER(name);
}

OPERATION(renew, Registry__Process)
{
    Process *process = NEED(processes, .pid = in->pid);
    bool changes = strcmp(process->problem, in->problem) != 0;

    process->problem = in->problem;
    renew(call, process, in->lease);
    if (changes) {
        PUBLISH(health, process);
    }
    ANSWER(process);
}

OPERATION(leave, Registry__Process)
{
    end_process(call, NEED(processes, .pid = in->pid), "left");
}

OPERATION(lookup, Registry__Name)
{
    ANSWER(need_name(call, in));
}

OPERATION(list, Registry__Name)
{
    Registry__Names out = {0};
    size_t bytes = 0;

    EACH (name, names, "namespace name>=", .namespace_ = in->namespace_,
          .name = in->name) {
        if (strcmp(name->name, in->name) == 0) {
            continue;
        }
        if (out.n_names == LIST_MAX || !platform_fits(&bytes, name)) {
            break;
        }
        APPEND(&out, names, name);
    }
    ANSWER(&out);
}

OPERATION(health, Registry__Name)
{
    Process *process = NEED(processes, .pid = need_name(call, in)->pid);

    REQUIRE(*process->problem == '\0', "unhealthy", "%s", process->problem);
    ANSWER(process);
}

OPERATION(wait_for, Registry__Name)
{
    WAIT_UNTIL(TRY("registry.health", in) != NULL, "registry.*");
    ANSWER(need_name(call, in));
}

OPERATION(process, Registry__Process)
{
    ANSWER(NEED(processes, .pid = in->pid));
}

OPERATION(monitor, Registry__Process)
{
    WAIT_UNTIL(GET(processes, .pid = in->pid) == NULL, "registry.unmonitored");
}

static void
require_both_or_none(Call *call, char *pid)
{
    REQUIRE((GET(processes, .pid = pid) != NULL) ==
                (FIRST(names, "pid", .pid = pid) != NULL),
            "monitored", "%s has only a name or a process", pid);
}

static void
names_have_processes(Call *call)
{
    EACH_CHANGE (before, after, names) {
        if (before == NULL || after == NULL) {
            require_both_or_none(call, (before ?: after)->pid);
        } else {
            REQUIRE(strcmp(before->pid, after->pid) == 0, "taken",
                    "%s has gone to another process", after->name);
        }
    }
    EACH_CHANGE (before, after, processes) {
        if (before == NULL || after == NULL) {
            require_both_or_none(call, (before ?: after)->pid);
        }
    }
}

const Declared registry_service = {
    DECLARED("registry", registry__), .tables = {&names, &processes},
    .settings = {{"lease", CONFIG_DURATION, "60 s", SIM_MS, PLATFORM_YEAR,
                  "Default lease: a process loses its registered names after "
                  "this long without renewal."}},
    .invariant = names_have_processes};
