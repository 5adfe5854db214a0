/* SPDX-License-Identifier: Apache-2.0 */
/* Paths, links, and the entries of folders. */
#include <dirent.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "probe.h"

static struct stat facts;
static char text[5000];

/* Returns 0 if the path can be opened. */
static int
try(const char *path, int flags)
{
    int fd = open(path, flags, 0666);

    return fd < 0 ? fd : close(fd);
}

static long
links(const char *path)
{
    return lstat(path, &facts) != 0 ? -1 : (long)facts.st_nlink;
}

static long
type(int result)
{
    return result != 0 ? -1 : (long)(facts.st_mode >> 12);
}

static void
list(const char *path)
{
    struct dirent **entries;
    int count = scandir(path, &entries, NULL, alphasort);

    for (int i = 0; i < count; i++) {
        printf("%s ", entries[i]->d_name);
    }
    SHOW(count);
}

static void
opening(void)
{
    SHOW(try("", O_RDONLY));
    SHOW(try("file", O_RDONLY));
    SHOW(try("file/", O_CREAT));
    SHOW(try("none/file", O_CREAT));
    SHOW(try("file", O_CREAT | O_EXCL));
    SHOW(try("file", O_CREAT | O_EXCL));
    SHOW(try("file/", O_RDONLY));
    SHOW(try("file/.", O_RDONLY));
    SHOW(try("file/../file", O_RDONLY));
    SHOW(try("file", O_DIRECTORY));
    SHOW(try(".", O_WRONLY));
    SHOW(try(".", O_CREAT));
    SHOW(try(".//.///file", O_RDWR));
    SHOW(try("/../../dev/./null", O_WRONLY | O_CREAT | O_TRUNC));
    SHOW(try(memset(text, 'n', 256), O_CREAT));
    SHOW(try(memset(text, '/', 4096), O_RDONLY));
    SHOW(syscall(SYS_open, 8, O_RDONLY));
    SHOW(openat(99, "file", O_RDONLY));
    SHOW(openat(1, "file", O_RDONLY));
    SHOW(close(openat(99, "/dev/null", O_RDONLY)));
}

static void
symbolic_links(void)
{
    SHOW(mkdir("a", 0777) + mkdir("a/b//", 0777));
    SHOW(symlink("a/b", "down") + symlink("loop", "loop"));
    SHOW(symlink("made", "dangling"));
    SHOW(symlink("x", "dangling"));
    SHOW(symlink("", "empty"));
    SHOW(symlink("x", "slash/"));
    SHOW(try("down/../b", O_DIRECTORY));
    SHOW(try("loop", O_RDONLY));
    SHOW(try("down", O_NOFOLLOW));
    SHOW(try("down/", O_NOFOLLOW));
    SHOW(try("down", O_NOFOLLOW | O_DIRECTORY));
    SHOW(try("down", O_NOFOLLOW | O_PATH));
    SHOW(try("dangling", O_CREAT | O_EXCL));
    SHOW(mkdir("dangling", 0777));
    SHOW(type(stat("dangling", &facts)));
    SHOW(try("dangling", O_CREAT));
    SHOW(type(stat("made", &facts)));
    SHOW(type(lstat("down", &facts)));
    SHOW(facts.st_size);
    SHOW(type(lstat("down/", &facts)));
    SHOW(readlink("down", text, 2));
    SHOW(readlink("file", text, 9));
    SHOW(readlink("none", text, 9));
    SHOW(rmdir("down"));
    SHOW(rmdir("down/"));
    SHOW(unlink("down/"));
}

static void
hard_links(void)
{
    SHOW(link("file", "a/twin"));
    SHOW(link("file", "a/twin"));
    SHOW(link("a", "folder"));
    SHOW(link("none", "other"));
    SHOW(link("down", "down2") + links("down"));
    SHOW(linkat(AT_FDCWD, "dangling", AT_FDCWD, "made2", AT_SYMLINK_FOLLOW));
    SHOW(links("made"));
    SHOW(rename("file", "a/twin") + links("file"));
    SHOW(unlink("a/twin") + links("file"));
    SHOW(unlink("a"));
    SHOW(unlink("."));
    SHOW(unlink("file/"));
    SHOW(unlink("none"));
    SHOW(rmdir("a"));
    SHOW(rmdir("a/b/."));
    SHOW(rmdir("a/b/.."));
    SHOW(rmdir("file"));
    SHOW(mkdir(".", 0777));
    SHOW(mkdir("/usr", 0777));
}

static void
renaming(void)
{
    SHOW(mkdir("c", 0777));
    SHOW(rename("none", "x"));
    SHOW(rename("file", "c"));
    SHOW(rename("c", "file"));
    SHOW(rename("c", "a"));
    SHOW(rename("a", "a/b/inside"));
    SHOW(rename("a/b", "a"));
    SHOW(rename("a", "a"));
    SHOW(rename("file", "x/"));
    SHOW(rename(".", "x"));
    SHOW(rename("a/", "c/"));
    SHOW(renameat2(AT_FDCWD, "file", AT_FDCWD, "made", RENAME_NOREPLACE));
    SHOW(renameat2(AT_FDCWD, "file", AT_FDCWD, "x", RENAME_EXCHANGE));
    SHOW(renameat2(AT_FDCWD, "file", AT_FDCWD, "c", RENAME_EXCHANGE));
    SHOW(type(stat("file/b/../../c", &facts)));
    SHOW(rename("c", "made") + links("made2"));
    list(".");
}

static void
working_folder(void)
{
    int top = open(".", O_PATH), fd;

    SHOW(chdir("made"));
    SHOW(chdir("file/b"));
    puts(strstr(getcwd(text, sizeof text) ?: "", "/file"));
    SHOW(syscall(SYS_getcwd, text, 3));
    SHOW(renameat(top, "file", top, "moved"));
    puts(strstr(getcwd(text, sizeof text), "/moved"));
    fd = open(".", O_RDONLY);
    SHOW(read(fd, text, 1));
    SHOW(rmdir("../b"));
    SHOW(try("new", O_CREAT));
    SHOW(getdents64(fd, text, sizeof text));
    SHOW(fchdir(top));
    SHOW(getdents64(top, text, sizeof text));
    SHOW(type(fstatat(top, "", &facts, AT_EMPTY_PATH)));
    SHOW(type(fstatat(1, "", &facts, AT_EMPTY_PATH)));
    SHOW(type(fstatat(top, "", &facts, 0)));
}

static void
removing_while_listing(void)
{
    struct dirent *entry;
    int removed = 0;
    DIR *folder;

    for (int i = 0; i < 1500; i++) {
        sprintf(text, "moved/a-rather-long-name-%d", i);
        try(text, O_CREAT);
    }
    folder = opendir("moved");
    SHOW(getdents64(dirfd(folder), text, 8));
    while ((entry = readdir(folder)) != NULL) {
        removed += unlinkat(dirfd(folder), entry->d_name, 0) == 0;
    }
    SHOW(removed);
    list("moved");
}

static void
own_descriptors(void)
{
    int fd = open("gone", O_CREAT | O_RDWR, 0600);

    SHOW(dup2(fd, 50) + write(50, "abc", 3) + unlink("gone"));
    text[readlink("/proc/self/fd/50", text, sizeof text - 1)] = '\0';
    puts(strrchr(text, '/'));
    SHOW(read(open("/dev/fd/50", O_RDONLY), text, 9));
    SHOW(try("/proc/self/fd/51", O_RDONLY));
    SHOW(try("/proc/self/cwd/made", O_RDONLY));
    SHOW(type(stat("/dev/stdout", &facts)));
    SHOW(write(open("/dev/stdout", O_WRONLY), "out\n", 4));
    text[readlink("/proc/self/exe", text, sizeof text - 1)] = '\0';
    puts(strrchr(text, '/'));
    sprintf(text, "/proc/%d/exe", getpid());
    SHOW(access(text, X_OK));
}

int
main(void)
{
    opening();
    symbolic_links();
    hard_links();
    renaming();
    working_folder();
    removing_while_listing();
    own_descriptors();
    return 0;
}
