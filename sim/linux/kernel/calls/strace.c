/* SPDX-License-Identifier: Apache-2.0 */
/* Prints each argument in the form that its declaration in calls.def
 * suggests. */
#include "sim/linux/kernel/calls/strace.h"

#include <fcntl.h>
#include <sys/syscall.h>

#include "sim/linux/kernel/base/fifo.h"
#include "sim/linux/kernel/files/image_view.h"

#define BYTES_SHOWN 64u
#define TEXT_SHOWN  256u

/* The build makes these rows from the system's headers. */
#define ERROR_NAME(name) [name] = #name,
static const char *const error_names[] = {
#include "linux_errors.def"
};

static const char signal_names[][7] = {
    "",       "HUP",  "INT",    "QUIT", "ILL",   "TRAP", "ABRT", "BUS",
    "FPE",    "KILL", "USR1",   "SEGV", "USR2",  "PIPE", "ALRM", "TERM",
    "STKFLT", "CHLD", "CONT",   "STOP", "TSTP",  "TTIN", "TTOU", "URG",
    "XCPU",   "XFSZ", "VTALRM", "PROF", "WINCH", "IO",   "PWR",  "SYS"};

static Fifo line;

/* Prints @size bytes, or a text if that is SIZE_MAX. */
static void
print_bytes(const uint8_t *bytes, size_t size)
{
    static const char special[] = "\n\r\t\"\\", escaped[] = "nrt\"\\";
    size_t most = size == SIZE_MAX ? TEXT_SHOWN : BYTES_SHOWN;
    size_t at = 0;
    uint8_t byte;

    fifo_print(&line, "\"");
    for (; at < MIN(size, most) && user_try_copy(&byte, bytes + at, 1) &&
           (byte != 0 || size != SIZE_MAX);
         at++) {
        const char *found = memchr(special, byte, sizeof special - 1);

        if (found != NULL) {
            fifo_print(&line, "\\%c", escaped[found - special]);
        } else {
            fifo_print(&line, byte < ' ' || byte > '~' ? "\\%03o" : "%c", byte);
        }
    }
    fifo_print(&line, at == most && size > most ? "\"..." : "\"");
}

/* @parameter has @length bytes. */
static void
print_argument(const char *parameter, size_t length, const long *argument,
               long result)
{
    const void *pointer = (const void *)*argument;
    bool points = memchr(parameter, '*', length) != NULL;
    bool narrow = base_has_prefix(parameter, "int ") ||
                  base_has_prefix(parameter, "unsigned ");

    if (points && pointer == NULL) {
        fifo_print(&line, "NULL");
    } else if (base_has_prefix(parameter, "const char *")) {
        print_bytes(pointer, SIZE_MAX);
    } else if (base_has_prefix(parameter, "const void *bytes")) {
        print_bytes(pointer, (size_t)argument[1]);
    } else if (base_has_prefix(parameter, "void *bytes") && result >= 0) {
        print_bytes(pointer, MIN((size_t)result, (size_t)argument[1]));
    } else if (points ||
               base_has_prefix(parameter + length - MIN(length, 5), "flags")) {
        fifo_print(&line, "0x%lx",
                   narrow && !points ? (uint32_t)*argument : *argument);
    } else if (base_has_prefix(parameter, "mode_t")) {
        fifo_print(&line, "0%o", (unsigned)*argument);
    } else {
        fifo_print(&line, "%ld", narrow ? (int)*argument : *argument);
    }
}

static void
print_result(long result)
{
    if (result == STRACE_NO_RESULT) {
        fifo_print(&line, "?");
    } else if (result == USER_RESTART || result == USER_RESTART_ALWAYS) {
        fifo_print(&line, "? ERESTARTSYS");
    } else if (result < 0 && (size_t)-result < COUNT_OF(error_names) &&
               error_names[-result] != NULL) {
        fifo_print(&line, "-1 %s", error_names[-result]);
    } else {
        fifo_print(&line, result > UINT32_MAX ? "0x%lx" : "%ld", result);
    }
}

static void
state_line(void)
{
    BORDER_PROBE(MAILBOX_PROBE_CALL, call, fifo_bytes(&line), line.size,
                 .thread = (uint64_t)thread_current->id);
    fifo_drop(&line, line.size);
}

/* Copies the beginning of the call's argument `path`. Returns false if there is
 * none, or if it starts at a descriptor. */
static bool
find_path(const Call *call, const long *arguments, char path[TEXT_SHOWN])
{
    bool at = base_has_prefix(call->parameters, "int at, const char *path");
    const char *from = (const char *)arguments[at];
    size_t length = 0;

    if (at || base_has_prefix(call->parameters, "const char *path")) {
        while (length < TEXT_SHOWN - 1 &&
               user_try_copy(path + length, from + length, 1) &&
               path[length] != '\0') {
            length++;
        }
    }
    path[length] = '\0';
    return length > 0 &&
           (path[0] == '/' || !at || (int)arguments[0] == AT_FDCWD);
}

/* Notes a missing file or permission. Programs see the system's folders as they
 * are, so a file that is missing there is missing on Linux, too. */
static void
note_error(const Call *call, const long *arguments, long error)
{
    char path[TEXT_SHOWN];
    bool missing = error == ENOENT && find_path(call, arguments, path);

    if (missing && !refusal_engine(path) &&
        (!image_view_is_on() || base_has_prefix(path, "/dev/") ||
         base_has_prefix(path, "/proc/") || base_has_prefix(path, "/sys/")) &&
        !base_has_prefix(path, "/lib/") &&
        (!base_has_prefix(path, "/usr/") ||
         base_has_prefix(path, "/usr/local/"))) {
        refusal_note(MAILBOX_REFUSAL_FILE, "%s", path);
    } else if ((error == EPERM || error == EACCES || error == EROFS) &&
               credentials_initial.user.effective != 0) {
        (void)find_path(call, arguments, path);
        refusal_note(MAILBOX_REFUSAL_PERMISSION, "%s(%s)", call->name, path);
    }
}

void
strace_call(long number, const Call *call, const long *arguments, long result)
{
    const Thread *self = thread_current;
    const char *at = call->parameters;

    border_hash(self->id, number, result,
                (uintptr_t)self->registers->general[REG_RIP]);
    /* A return from a signal handler yields a register of the program. */
    if (call->function != NULL && result < 0 && result != STRACE_NO_RESULT &&
        number != SYS_rt_sigreturn) {
        note_error(call, arguments, -result);
    }
    if (!BORDER_MAILBOX->traces_calls) {
        return;
    }
    fifo_print(&line, "%s(%s", call->name, at == NULL ? "..." : "");
    while (at != NULL && strcmp(at, "void") != 0) {
        const char *comma = strchr(at, ',');

        print_argument(at, comma != NULL ? (size_t)(comma - at) : strlen(at),
                       arguments++, result);
        fifo_print(&line, comma != NULL ? ", " : "%s", "");
        at = comma != NULL ? comma + 2 : NULL;
    }
    fifo_print(&line, ") = ");
    print_result(result);
    state_line();
}

void
strace_signal(const siginfo_t *info)
{
    const Thread *self = thread_current;
    uintptr_t address = (uintptr_t)self->registers->general[REG_RIP];

    border_hash(self->id, -1, info->si_signo, address);
    if (!BORDER_MAILBOX->traces_calls) {
        return;
    }
    if ((size_t)info->si_signo < COUNT_OF(signal_names)) {
        fifo_print(&line, "--- SIG%s", signal_names[info->si_signo]);
    } else {
        fifo_print(&line, "--- signal %d", info->si_signo);
    }
    fifo_print(&line, " at 0x%lx ---", address);
    state_line();
}
