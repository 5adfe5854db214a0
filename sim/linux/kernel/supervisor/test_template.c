/* SPDX-License-Identifier: Apache-2.0 */
/* The phases follow each other in the order of their names. The world tells
 * when the setup is complete, and when all first commands have ended. If nodes
 * have commands, it orders each round, and the phase between two rounds is
 * GATHER. */
#include "sim/linux/kernel/supervisor/test_template.h"

#include "sim/linux/kernel/base/setting_readers.h"
#include "sim/linux/kernel/calls/life.h"
#include "sim/linux/kernel/files/filesystem.h"
#include "sim/linux/kernel/files/lookup.h"
#include "sim/linux/kernel/supervisor/console.h"
#include "sim/linux/kernel/supervisor/fault_order.h"
#include "sim/linux/kernel/supervisor/init.h"
#include "sim/util/command_words.h"

#define FOLDER       "/opt/antithesis/test/v1/"
#define PARALLEL_MAX 4u

#define BIT(kind) (1u << (kind))
#define DRIVERS                                                                \
    (BIT(MAILBOX_PARALLEL) | BIT(MAILBOX_SERIAL) | BIT(MAILBOX_SINGLETON))

static const char *const prefixes[MAILBOX_COMMAND_KINDS] = {
    "first_",   "parallel_driver_", "serial_driver_", "singleton_driver_",
    "anytime_", "eventually_",      "finally_"};

typedef struct Command {
    unsigned template, kind;
    uint32_t hash; /* of the template's name */
    char *name;    /* "TEMPLATE/FILE" */
} Command;

static void drive(ThreadAlarm *alarm);

static Command *commands;
static unsigned command_count, template_count;

static struct {
    enum { IDLE, SETUP, PREPARE, GATHER, DRIVE, DRAIN, CHECK, RELEASED } phase;
    unsigned template;
    unsigned kinds;   /* that may run on this host */
    bool in_rounds;   /* the world orders each round */
    unsigned width;   /* the most parallel drivers */
    bool single;      /* a singleton is the only driver */
    bool has_driven;  /* a driver or an anytime command has begun */
    unsigned last;    /* MAILBOX_EVENTUALLY or MAILBOX_FINALLY */
    SimTime until;    /* the end of DRIVE */
    uint64_t quiet;   /* the order that stops the faults */
    unsigned running; /* the used items of `processes` */
    struct {
        int id;
        const Command *command;
    } processes[PARALLEL_MAX + 1];
    void (*done)(void);
} state;

static ThreadAlarm next = {.ring = drive};

static void
tell(MailboxTemplate news, uint64_t value, const char *text)
{
    BORDER_PROBE(MAILBOX_PROBE_TEMPLATE, template, text, strlen(text),
                 .news = news, .value = value);
}

/* Returns a random command of one of the @kinds, or NULL if there is none. */
static const Command *
choose(unsigned kinds)
{
    const Command *chosen = NULL;
    unsigned seen = 0;

    for (unsigned i = 0; i < command_count; i++) {
        if (commands[i].template == state.template &&
            (BIT(commands[i].kind) & kinds & state.kinds) &&
            border_random() % ++seen == 0) {
            chosen = &commands[i];
        }
    }
    return chosen;
}

static unsigned
count_running(unsigned kinds)
{
    unsigned count = 0;

    for (unsigned i = 0; i < state.running; i++) {
        count += (BIT(state.processes[i].command->kind) & kinds) != 0;
    }
    return count;
}

static void
run_first_thread(void)
{
    Process *process = thread_current->process;
    char words[PATH_MAX];
    unsigned i = 0;

    process->folder = filesystem_home();
    console_open(process);
    fault_order_await(state.quiet);
    while (i < state.running && state.processes[i].id != process->id) {
        i++;
    }
    if (i == state.running) {
        life_end_process(SIGKILL); /* it was killed before it began */
    }
    base_format(words, sizeof words,
                COMMAND_WORDS_MARK FOLDER "%s" COMMAND_WORDS_MARK,
                state.processes[i].command->name);
    init_run_shell(words);
}

/* Returns false if @command is NULL. */
static bool
begin(const Command *command)
{
    Process *process;

    if (command == NULL) {
        return false;
    }
    assert(state.running < COUNT_OF(state.processes));
    process = life_begin(NULL, life_new_id());
    state.processes[state.running].id = process->id;
    state.processes[state.running++].command = command;
    tell(MAILBOX_TEMPLATE_BEGINS, 0, command->name);
    thread_new(process, process->id, run_first_thread);
    thread_fork_space(life_new_space(process));
    return true;
}

static void
kill_running(void)
{
    Process *process;

    for (; state.running > 0; state.running--) {
        TAILQ_FOREACH (process, &thread_processes, link) {
            if (process->space != NULL &&
                process->session == state.processes[state.running - 1].id) {
                thread_signal(process, NULL, SIGKILL, SI_USER, 1, 0);
            }
        }
    }
}

/* Returns the kinds that may begin beside the running commands. */
static unsigned
allowed_kinds(void)
{
    unsigned kinds =
        count_running(BIT(MAILBOX_ANYTIME)) == 0 ? BIT(MAILBOX_ANYTIME) : 0;

    if (state.single) {
        return state.has_driven ? kinds : BIT(MAILBOX_SINGLETON);
    }
    if (count_running(DRIVERS) == 0) {
        return kinds | BIT(MAILBOX_PARALLEL) | BIT(MAILBOX_SERIAL);
    }
    return count_running(BIT(MAILBOX_SERIAL)) == 0 &&
                   count_running(DRIVERS) < state.width
               ? kinds | BIT(MAILBOX_PARALLEL)
               : kinds;
}

static void
drive_on(void)
{
    bool over = state.has_driven &&
                (state.single ? count_running(BIT(MAILBOX_SINGLETON)) == 0
                              : border_now >= state.until);

    if (over) {
        state.phase = DRAIN;
        if (state.last == MAILBOX_EVENTUALLY) {
            kill_running();
        }
        return;
    }
    state.has_driven |= begin(choose(allowed_kinds()));
    /* Short gaps let commands overlap, and long ones save CPU time. */
    SimTime gap = border_random() % 2 == 0 ? 10 * SIM_MS : SIM_S;

    thread_alarm(&next, thread_after(1 + border_random() % gap));
}

/* If a template has only first_ commands, these have @released the client's own
 * command, which is the workload. */
static void
finish(bool released)
{
    state.phase = IDLE;
    tell(MAILBOX_TEMPLATE_DONE, released, "");
    if (settings_client() && released) {
        state.phase = RELEASED;
        thread_alarm(&next, thread_after(settings_template_limit()));
    } else if (settings_client()) {
        state.done();
    }
}

/* Takes the next step. It is an alarm, because a process cannot begin while
 * another one ends. */
static void
drive(ThreadAlarm *alarm)
{
    assert(alarm == &next);
    if (thread_paused || thread_holds > 0) {
        thread_alarm(&next, thread_after(SIM_S / 10));
        return;
    }
    if (state.phase == DRIVE) {
        drive_on();
    }
    if (state.running > 0) {
        return;
    }
    if (state.phase == PREPARE || (state.phase == DRAIN && state.in_rounds)) {
        state.phase = GATHER;
        tell(MAILBOX_TEMPLATE_PREPARED, 1, "");
    } else if (state.phase == DRAIN && choose(BIT(state.last)) != NULL) {
        state.phase = CHECK;
        state.quiet = fault_order_quiet(SIM_NEVER);
        begin(choose(BIT(state.last)));
    } else if (state.phase == DRAIN || state.phase == CHECK) {
        finish(false);
    } else if (state.phase == RELEASED) {
        state.phase = IDLE;
        tell(MAILBOX_TEMPLATE_CUTS, 0, "");
        state.done();
    }
}

void
test_template_ended(const Process *process)
{
    for (unsigned i = 0; i < state.running; i++) {
        if (state.processes[i].id == process->id) {
            tell(MAILBOX_TEMPLATE_ENDED, (uint64_t)process->status,
                 state.processes[i].command->name);
            state.processes[i] = state.processes[--state.running];
            if (state.phase != DRIVE) {
                thread_alarm(&next, thread_after(1));
            }
        }
    }
}

static void
begin_driving(void)
{
    const Command *driver = choose(DRIVERS);
    const Command *last =
        choose(BIT(MAILBOX_EVENTUALLY) | BIT(MAILBOX_FINALLY));

    state.phase = DRIVE;
    state.single = driver != NULL && driver->kind == MAILBOX_SINGLETON;
    state.last = last != NULL ? last->kind : MAILBOX_FINALLY;
    state.width = 1 + (unsigned)(border_random() % PARALLEL_MAX);
    state.until = thread_after(settings_template_time());
    /* Another client may have the drivers. */
    state.has_driven = driver == NULL;
    thread_alarm(&next, thread_after(1));
}

static bool
has_only_first(void)
{
    for (unsigned i = 0; i < command_count; i++) {
        if (commands[i].template == state.template &&
            commands[i].kind != MAILBOX_FIRST) {
            return false;
        }
    }
    return true;
}

/* @value comes from mailbox_pack_round(). */
static void
begin_round(uint64_t value)
{
    MailboxRound round = (uint8_t)value;

    assert(state.running == 0);
    state.in_rounds = true;
    state.kinds = (uint8_t)(value >> 8);
    state.template = template_count; /* this host may lack the template */
    for (unsigned i = 0; i < command_count; i++) {
        if (commands[i].hash == value >> 16) {
            state.template = commands[i].template;
        }
    }
    if (round == MAILBOX_ROUND_END) {
        finish(state.kinds != 0);
    } else if (round == MAILBOX_ROUND_DRIVE) {
        begin_driving();
        state.last = state.kinds & BIT(MAILBOX_EVENTUALLY) ? MAILBOX_EVENTUALLY
                                                           : MAILBOX_FINALLY;
    } else {
        state.phase = PREPARE;
        state.quiet =
            round == MAILBOX_ROUND_LAST ? fault_order_quiet(SIM_NEVER) : 0;
        begin(choose(state.kinds));
        thread_alarm(&next, thread_after(2 * SIM_MS));
    }
}

void
test_template_obey(MailboxOrder order)
{
    if (state.phase == SETUP && order.kind == MAILBOX_ORDER_SETUP) {
        state.phase = PREPARE;
        state.kinds = ~0u;
        state.in_rounds = false;
        state.template = (unsigned)(order.value % template_count);
        if (settings_template_first()) {
            begin(choose(BIT(MAILBOX_FIRST)));
        }
        thread_alarm(&next, thread_after(1));
    } else if (state.phase == GATHER && order.kind == MAILBOX_ORDER_DRIVE) {
        if (has_only_first()) {
            finish(true);
        } else {
            begin_driving();
        }
    } else if (order.kind == MAILBOX_ORDER_ROUND &&
               (state.phase == SETUP || state.phase == GATHER)) {
        begin_round(order.value);
    }
}

/* Returns NULL unless @path leads to a folder. */
static Inode *
list(Inode *start, const char *path)
{
    Lookup found;

    if (lookup_walk(start, path, LOOKUP_FOLLOW, &found) != 0 ||
        found.inode == NULL || !S_ISDIR(found.inode->mode)) {
        return NULL;
    }
    inode_list(found.inode);
    return found.inode;
}

/* Returns MAILBOX_COMMAND_KINDS if @name has none of the prefixes. */
static unsigned
kind_of(const char *name)
{
    unsigned kind = 0;

    while (kind < MAILBOX_COMMAND_KINDS &&
           !base_has_prefix(name, prefixes[kind])) {
        kind++;
    }
    return kind;
}

static void
add_template(const Inode *folder, const char *name)
{
    unsigned before = command_count;
    char path[2 * NAME_MAX + 2];
    uint32_t hash = 0;

    for (const char *at = name; *at != '\0'; at++) {
        hash = (hash ^ (uint8_t)*at) * 16777619u;
    }
    for (unsigned i = 0; i < folder->entry_count; i++) {
        const InodeEntry *entry = &folder->entries[i];
        unsigned kind = kind_of(entry->name);

        if (S_ISDIR(entry->inode->mode) ||
            base_has_prefix(entry->name, "helper_")) {
            continue;
        }
        base_format(path, sizeof path, "%s/%s", name, entry->name);
        if (kind < MAILBOX_COMMAND_KINDS) {
            commands =
                base_resize(commands, (command_count + 1) * sizeof *commands);
            commands[command_count++] =
                (Command){template_count, kind, hash, base_strdup(path)};
        } else if (entry->inode->mode & 0111) {
            tell(MAILBOX_TEMPLATE_SKIPS, 0, path);
        }
    }
    template_count += command_count > before;
}

void
test_template_start(void (*done)(void))
{
    Inode *all;

    if (settings_template_time() == SIM_NEVER) {
        if (settings_antithesis() && list(inode_root, FOLDER) != NULL) {
            tell(MAILBOX_TEMPLATE_HAS, 0, "");
        }
        return;
    }
    all = commands == NULL ? list(inode_root, FOLDER) : NULL;
    for (unsigned i = 0; all != NULL && i < all->entry_count; i++) {
        const char *name = all->entries[i].name;
        Inode *folder = list(all, name);

        if (folder != NULL) {
            add_template(folder, name);
        } else if (kind_of(name) < MAILBOX_COMMAND_KINDS) {
            tell(MAILBOX_TEMPLATE_SKIPS, 0, name);
        }
    }
    state.done = done;
    state.phase = template_count > 0 ? SETUP : IDLE;
    tell(template_count > 0 ? MAILBOX_TEMPLATE_WAITS
                            : MAILBOX_TEMPLATE_PREPARED,
         0, "");
    for (unsigned i = 0; i < command_count; i++) {
        tell(MAILBOX_TEMPLATE_HAS,
             (uint64_t)commands[i].hash << 8 | commands[i].kind,
             commands[i].name);
    }
}

void
test_template_stop(void)
{
    state.phase = IDLE;
    state.running = 0;
    thread_alarm(&next, SIM_NEVER);
}
