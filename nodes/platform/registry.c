/* SPDX-License-Identifier: Apache-2.0 */
/* The service "registry" of proto/registry.proto. A process has a row exactly
 * as long as it has a name. */
#include "nodes/bugs.h"
#include "nodes/platform/platform.h"
#include "proto/registry.pb-c.h"

#define TEXT_MAX 255u
#define LIST_MAX 1000u

typedef Registry__Name Name;
typedef Registry__Process Process;

static void lease_ended(Call *call, Process *process);

TABLE(names, Name, registry__name, .shape.key = "namespace name",
      .shape.indexes = {"pid"});
TABLE(processes, Process, registry__process, .shape.key = "pid",
      .shape.expires = "deadline", .expire = ON_EXPIRY(lease_ended, Process));

static Name *
need_name(Call *call, const Name *in)
{
    Name *name = GET(names, .namespace_ = in->namespace_, .name = in->name);

    REQUIRE(name != NULL, "not_found", "no process has the name %s", in->name);
    return name;
}

static void
remove_name(Call *call, Name *name)
{
    REMOVE(names, .namespace_ = name->namespace_, .name = name->name);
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
    REMOVE(processes, .pid = process->pid);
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
    REQUIRE(lease <= PLATFORM_YEAR, "invalid", "a lease is at most one year");
    process->lease = lease ?: (process->lease ?: call_setting(call, "lease"));
    process->deadline = call->now + process->lease;
    PUT(processes, process);
}

static void
on_register(Call *call, const Name *in)
{
    Name *old = GET(names, .namespace_ = in->namespace_, .name = in->name);
    Process *known = GET(processes, .pid = in->pid);
    Process *process = known ?: NEW(Process, .pid = in->pid);

    REQUIRE(*in->name != '\0' && strlen(in->name) <= TEXT_MAX &&
                strlen(in->namespace_) <= TEXT_MAX,
            "invalid", "a name has 1 to 255 bytes, a namespace up to 255");
    REQUIRE(*in->pid != '\0' && strlen(in->pid) <= TEXT_MAX, "invalid_pid",
            "a pid has 1 to 255 bytes");
    REQUIRE(old == NULL || strcmp(old->pid, in->pid) == 0, "already_registered",
            "%s", old->pid);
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

static void
on_unregister(Call *call, const Name *in)
{
    Name *name = need_name(call, in);

    remove_name(call, name);
    if (FIRST(names, "pid", .pid = name->pid) == NULL) {
        end_process(call, NEED(processes, .pid = name->pid), "unregistered");
    }
    ANSWER(name);
}

static void
on_renew(Call *call, const Process *in)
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

static void
on_leave(Call *call, const Process *in)
{
    end_process(call, NEED(processes, .pid = in->pid), "left");
}

static void
on_lookup(Call *call, const Name *in)
{
    ANSWER(need_name(call, in));
}

static void
on_list(Call *call, const Name *in)
{
    Registry__Names out = {0};

    EACH (name, names, "namespace name>=", .namespace_ = in->namespace_,
          .name = in->name) {
        if (out.n_names == LIST_MAX) {
            break;
        }
        if (strcmp(name->name, in->name) != 0) {
            APPEND(&out, names, name);
        }
    }
    ANSWER(&out);
}

static void
on_health(Call *call, const Name *in)
{
    Process *process = NEED(processes, .pid = need_name(call, in)->pid);

    REQUIRE(*process->problem == '\0', "unhealthy", "%s", process->problem);
    ANSWER(process);
}

static void
on_wait_for(Call *call, const Name *in)
{
    if (TRY("registry.health", in) == NULL) {
        call_wait(call, "registry.*");
    }
    ANSWER(need_name(call, in));
}

static void
on_process(Call *call, const Process *in)
{
    ANSWER(NEED(processes, .pid = in->pid));
}

static void
on_monitor(Call *call, const Process *in)
{
    if (GET(processes, .pid = in->pid) != NULL) {
        call_wait(call, "registry.unmonitored");
    }
}

/* Compares only the first rows, to be cheap. end_process() asserts the rest. */
static void
names_have_processes(Call *call)
{
    Name *name = FIRST(names, "pid>=");
    Process *process = FIRST(processes, "");

    REQUIRE(call_count(call, &processes) <= call_count(call, &names) &&
                g_strcmp0(name ? name->pid : NULL,
                          process ? process->pid : NULL) == 0,
            "monitored", "the processes are not those that have names");
}

const Declared registry_service = {
    DECLARED("registry", registry__),
    .operations = {OPERATION(register, Registry__Name),
                   OPERATION(unregister, Registry__Name),
                   OPERATION(renew, Registry__Process),
                   OPERATION(leave, Registry__Process),
                   OPERATION(lookup, Registry__Name),
                   OPERATION(list, Registry__Name),
                   OPERATION(health, Registry__Name),
                   OPERATION(wait_for, Registry__Name),
                   OPERATION(process, Registry__Process),
                   OPERATION(monitor, Registry__Process)},
    .tables = {&names, &processes},
    .settings = {{"lease", CONFIG_DURATION, "60 s", SIM_MS, PLATFORM_YEAR,
                  "A process that names no lease loses its names if it does "
                  "not renew them for this long."}},
    .invariant = names_have_processes};
