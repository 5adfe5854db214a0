/* SPDX-License-Identifier: Apache-2.0 */
/* Linked into each program of a sanitized build. Nothing here depends on the
 * environment, which tests and the simulator replace. */
#define GLIB_DISABLE_DEPRECATION_WARNINGS
#include <errno.h>
#include <fcntl.h>
#include <glib.h>
#include <sys/syscall.h>
#include <unistd.h>

/* Not all programs use GLib. */
#pragma weak g_slice_set_config

/* Before version 2.76, GLib keeps strings, lists and arrays in pools of its
 * own, in which AddressSanitizer sees no mistakes. */
static void
allocate_slices_with_malloc(void)
{
    if (g_slice_set_config != NULL) {
        g_slice_set_config(G_SLICE_CONFIG_ALWAYS_MALLOC, TRUE);
    }
}

/* A constructor would be too late: GObject's constructor allocates slices. */
__attribute__((used, section(".preinit_array"))) static void (*const first)(
    void) = allocate_slices_with_malloc;

static void
write_command_line(long file)
{
    char line[512];
    long source = syscall(SYS_openat, AT_FDCWD, "/proc/self/cmdline", O_RDONLY);
    long size = syscall(SYS_read, source, line, sizeof line);

    for (long i = 0; i < size; i++) {
        if (line[i] == '\0' || i == size - 1) {
            line[i] = i == size - 1 ? '\n' : ' ';
        }
    }
    syscall(SYS_write, file, line, MAX(size, 0));
    syscall(SYS_close, source);
}

/* The sanitizers call this with all that they print. If the folder
 * SANITIZER_REPORTS exists, appends @text to a file there that is named after
 * the process. Avoids the functions of the C library that they intercept. */
void
__sanitizer_on_print(const char *text) /* NOLINT(*-reserved-identifier) */
{
    char path[] = SANITIZER_REPORTS "/0000000";
    char *digit = path + sizeof path - 1;
    int saved_errno = errno;
    size_t size = 0;
    long file;

    for (long id = syscall(SYS_getpid); id > 0; id /= 10) {
        *--digit = (char)('0' + id % 10);
    }
    while (text[size] != '\0') {
        size++;
    }
    file = syscall(SYS_openat, AT_FDCWD, path, O_WRONLY | O_CREAT | O_APPEND,
                   0644);
    if (file >= 0) {
        if (syscall(SYS_lseek, file, 0L, SEEK_END) == 0) {
            write_command_line(file);
        }
        syscall(SYS_write, file, text, size);
        syscall(SYS_close, file);
    }
    errno = saved_errno;
}
