/* SPDX-License-Identifier: Apache-2.0 */
/* The phases follow each other in the order of their names. The world tells
 * when the setup is complete, and when all first commands have ended. */
#include "sim/linux/supervisor/test_template.h"

#include "sim/linux/base/settings.h"
#include "sim/linux/files/filesystem.h"
#include "sim/linux/files/lookup.h"
#include "sim/linux/kernel/life.h"
#include "sim/linux/supervisor/console.h"
#include "sim/linux/supervisor/fault_order.h"
#include "sim/linux/supervisor/init.h"
#include "sim/util/command_words.h"

#define FOLDER       "/opt/antithesis/test/v1/"
#define PARALLEL_MAX 4u

enum {
    FIRST,
    PARALLEL,
    SERIAL,
    SINGLETON,
    ANYTIME,
    EVENTUALLY,
    FINALLY,
    KINDS
};

#define BIT(kind) (1u << (kind))
#define DRIVERS   (BIT(PARALLEL) | BIT(SERIAL) | BIT(SINGLETON))

static const char *const prefixes[KINDS] = {
    "first_",   "parallel_driver_", "serial_driver_", "singleton_driver_",
    "anytime_", "eventually_",      "finally_"};

typedef struct Command {
    unsigned template, kind;
    char *name; /* "TEMPLATE/FILE" */
} Command;

static void drive(ThreadAlarm *alarm);

static Command *commands;
static unsigned command_count, template_count;

static struct {
    enum { IDLE, SETUP, PREPARE, GATHER, DRIVE, DRAIN, CHECK } phase;
    unsigned template;
    unsigned width;   /* the most parallel drivers */
    bool single;      /* a singleton is the only driver */
    bool has_driven;  /* a driver or an anytime command has begun */
    unsigned last;    /* EVENTUALLY or FINALLY */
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
            (BIT(commands[i].kind) & kinds) && border_random() % ++seen == 0) {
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
    unsigned kinds = count_running(BIT(ANYTIME)) == 0 ? BIT(ANYTIME) : 0;

    if (state.single) {
        return state.has_driven ? kinds : BIT(SINGLETON);
    }
    if (count_running(DRIVERS) == 0) {
        return kinds | BIT(PARALLEL) | BIT(SERIAL);
    }
    return count_running(BIT(SERIAL)) == 0 &&
                   count_running(DRIVERS) < state.width
               ? kinds | BIT(PARALLEL)
               : kinds;
}

static void
drive_on(void)
{
    bool over =
        state.has_driven && (state.single ? count_running(BIT(SINGLETON)) == 0
                                          : border_now >= state.until);

    if (over) {
        state.phase = DRAIN;
        if (state.last == EVENTUALLY) {
            kill_running();
        }
        return;
    }
    state.has_driven |= begin(choose(allowed_kinds()));
    /* Short gaps let commands overlap, and long ones save CPU time. */
    SimTime gap = border_random() % 2 == 0 ? 10 * SIM_MS : SIM_S;

    thread_alarm(&next, thread_after(1 + border_random() % gap));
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
    if (state.phase == PREPARE) {
        state.phase = GATHER;
        tell(MAILBOX_TEMPLATE_PREPARED, 1, "");
    } else if (state.phase == DRAIN && choose(BIT(state.last)) != NULL) {
        state.phase = CHECK;
        state.quiet = fault_order_quiet(SIM_NEVER);
        begin(choose(BIT(state.last)));
    } else if (state.phase == DRAIN || state.phase == CHECK) {
        state.phase = IDLE;
        tell(MAILBOX_TEMPLATE_DONE, 0, "");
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

void
test_template_obey(MailboxOrder order)
{
    if (state.phase == SETUP && order.kind == MAILBOX_ORDER_SETUP) {
        state.phase = PREPARE;
        state.template = (unsigned)(order.value % template_count);
        if (settings_template_first()) {
            begin(choose(BIT(FIRST)));
        }
        thread_alarm(&next, thread_after(1));
    } else if (state.phase == GATHER && order.kind == MAILBOX_ORDER_DRIVE) {
        const Command *driver = choose(DRIVERS);
        const Command *last = choose(BIT(EVENTUALLY) | BIT(FINALLY));

        state.phase = DRIVE;
        state.single = driver != NULL && driver->kind == SINGLETON;
        state.last = last != NULL ? last->kind : FINALLY;
        state.width = 1 + (unsigned)(border_random() % PARALLEL_MAX);
        state.until = thread_after(settings_template_time());
        /* Another client may have the drivers. */
        state.has_driven = driver == NULL;
        thread_alarm(&next, thread_after(1));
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

static void
add_template(const Inode *folder, const char *name)
{
    unsigned before = command_count;
    char path[2 * NAME_MAX + 2];

    for (unsigned i = 0; folder != NULL && i < folder->entry_count; i++) {
        for (unsigned kind = 0; kind < KINDS; kind++) {
            const InodeEntry *entry = &folder->entries[i];

            if (base_has_prefix(entry->name, prefixes[kind]) &&
                !S_ISDIR(entry->inode->mode)) {
                base_format(path, sizeof path, "%s/%s", name, entry->name);
                commands = base_resize(commands,
                                       (command_count + 1) * sizeof *commands);
                commands[command_count++] =
                    (Command){template_count, kind, base_strdup(path)};
            }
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
        add_template(list(all, all->entries[i].name), all->entries[i].name);
    }
    state.done = done;
    state.phase = template_count > 0 ? SETUP : IDLE;
    tell(template_count > 0 ? MAILBOX_TEMPLATE_WAITS
                            : MAILBOX_TEMPLATE_PREPARED,
         0, "");
    for (unsigned i = 0; i < command_count; i++) {
        tell(MAILBOX_TEMPLATE_HAS, 0, commands[i].name);
    }
}

void
test_template_stop(void)
{
    state.phase = IDLE;
    state.running = 0;
    thread_alarm(&next, SIM_NEVER);
}
