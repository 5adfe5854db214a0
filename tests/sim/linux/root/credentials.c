/* SPDX-License-Identifier: Apache-2.0 */
/* Ids, capabilities, owners and chroot(). Run it as root, as ./credentials in a
 * folder of its own. It changes only that folder. */
#include <fcntl.h>
#include <grp.h>
#include <linux/capability.h>
#include <linux/securebits.h>
#include <pthread.h>
#include <string.h>
#include <sys/auxv.h>
#include <sys/fsuid.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <sys/xattr.h>
#include <unistd.h>
#include <utime.h>

#include "expect.h"

#define KILL (1u << CAP_KILL)

static struct __user_cap_header_struct header = {_LINUX_CAPABILITY_VERSION_3};

static struct __user_cap_data_struct
sets(void)
{
    struct __user_cap_data_struct data[2];

    WORKS(syscall(SYS_capget, &header, data));
    return data[0];
}

static long
set_sets(unsigned bits)
{
    struct __user_cap_data_struct data[2] = {{bits, bits, bits}};

    return syscall(SYS_capset, &header, data);
}

static int
users_are(uid_t real, uid_t effective, uid_t saved)
{
    uid_t ids[3];

    getresuid(&ids[0], &ids[1], &ids[2]);
    return ids[0] == real && ids[1] == effective && ids[2] == saved;
}

static struct stat
facts(const char *path)
{
    struct stat out;

    WORKS(stat(path, &out));
    return out;
}

static void
ids(void)
{
    gid_t groups[] = {9, 3, 5};

    WORKS(setgroups(3, groups));
    FAILS(EINVAL, getgroups(2, groups));
    HOLDS(getgroups(3, groups) == 3 && groups[0] == 3 && groups[2] == 9);
    HOLDS(setfsuid(7) == 0 && (sets().effective & (KILL | 1)) == KILL);
    HOLDS(setfsuid(0) == 7 && (sets().effective & 1) == 1);
    WORKS(seteuid(7));
    HOLDS(users_are(0, 7, 0) && !sets().effective && sets().permitted);
    FAILS(EPERM, setgid(7));
    WORKS(setuid(0));
    HOLDS(sets().effective == sets().permitted);
    WORKS(setresuid(1, 2, 3));
    HOLDS(sets().permitted == 0 && prctl(PR_GET_DUMPABLE) != 1);
    FAILS(EACCES, open("/proc/self/environ", O_RDONLY));
    WORKS(close(open("/proc/self/fd", O_RDONLY)));
    FAILS(EPERM, setuid(2));
    FAILS(EPERM, setreuid(3, -1));
    FAILS(EPERM, setgroups(0, NULL));
    WORKS(setreuid(2, 1));
    HOLDS(users_are(2, 1, 1));
    FAILS(EPERM, seteuid(0));
}

static void *
drop(void *all)
{
    WORKS(all != NULL ? setuid(7) : syscall(SYS_setuid, 7));
    return NULL;
}

static void
threads(void)
{
    pthread_t thread;

    for (int all = 0; all < 2; all++) {
        pthread_create(&thread, NULL, drop, all ? &thread : NULL);
        pthread_join(thread, NULL);
        HOLDS(getuid() == (all ? 7 : 0));
    }
}

/* The new program must find @state: user, capabilities and AT_SECURE. */
static void
execute(const char *state)
{
    WORKS(execl("./credentials", "credentials", state, NULL));
}

static void
ambient(void)
{
    WORKS(prctl(PR_SET_KEEPCAPS, 1));
    WORKS(setuid(7));
    FAILS(EPERM, prctl(PR_CAP_AMBIENT, PR_CAP_AMBIENT_RAISE, CAP_KILL, 0, 0));
    WORKS(set_sets(KILL));
    FAILS(EPERM, set_sets(KILL | 1));
    WORKS(prctl(PR_CAP_AMBIENT, PR_CAP_AMBIENT_RAISE, CAP_KILL, 0, 0));
    execute("7 20 0");
}

static void
bounding(void)
{
    WORKS(set_sets(1u << CAP_SETPCAP));
    for (int i = 1; prctl(PR_CAPBSET_DROP, i) == 0; i++) {
        HOLDS(prctl(PR_CAPBSET_READ, i) == 0);
    }
    execute("0 101 0");
}

static void
no_root(void)
{
    WORKS(prctl(PR_SET_SECUREBITS, SECBIT_NOROOT | SECBIT_NOROOT_LOCKED));
    FAILS(EPERM, prctl(PR_SET_SECUREBITS, 0));
    execute("0 0 0");
}

static void
file_capabilities(void)
{
    struct vfs_cap_data own = {VFS_CAP_REVISION_2 | 1, {{KILL, 0}}};

    WORKS(setxattr("credentials", "security.capability", &own, sizeof own, 0));
    WORKS(setuid(7));
    execute("7 20 1");
}

static void
set_user(void)
{
    WORKS(chown("credentials", 8, 8) ?: chmod("credentials", 04755));
    WORKS(setuid(7));
    execute("8 0 1");
}

static void
no_new_privileges(void)
{
    WORKS(setuid(7));
    WORKS(prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0));
    execute("7 0 0");
}

static void
owners(void)
{
    umask(0);
    WORKS(mkdir("all", 0) ?: chown("all", 0, 5) ?: chmod("all", 03777));
    WORKS(chdir("all"));
    WORKS(creat("private", 0600));
    WORKS(creat("group", 0040));
    WORKS(creat("program", 04777));
    FAILS(EACCES, access("private", X_OK));
    WORKS(setgroups(1, (gid_t[]){5}) ?: setegid(7) ?: seteuid(7));
    FAILS(EACCES, open("private", O_RDONLY));
    WORKS(access("private", R_OK));
    WORKS(open("group", O_RDONLY));
    FAILS(EPERM, unlink("program"));
    FAILS(EPERM, rename("program", "other"));
    FAILS(EPERM, chmod("program", 0));
    FAILS(EPERM, utime("program", &(struct utimbuf){1, 1}));
    FAILS(EACCES, utime("private", NULL));
    WORKS(utime("program", NULL));
    WORKS(write(open("program", O_WRONLY), "x", 1));
    HOLDS(facts("program").st_mode == (S_IFREG | 0777));
    WORKS(mkdir("own", 0700));
    HOLDS(facts("own").st_uid == 7 && facts("own").st_gid == 5);
    HOLDS(facts("own").st_mode == (S_IFDIR | 02700));
    FAILS(EPERM, chown("own", 8, -1));
    FAILS(EPERM, chown("own", -1, 8));
    WORKS(chown("own", 7, 7));
    FAILS(EPERM, setxattr("own", "trusted.a", "", 0, 0));
    FAILS(EPERM, chroot("own"));
}

static void
new_root(void)
{
    char path[4096];

    WORKS(symlink("/own", "all/link") ?: chroot("all"));
    HOLDS(syscall(SYS_getcwd, path, sizeof path) > 0 && path[0] == '(');
    FAILS(ENOENT, access("/usr", F_OK));
    WORKS(chdir("/../../link"));
    HOLDS(strcmp(getcwd(path, sizeof path) ?: "", "/own") == 0);
}

static void
attributes(void)
{
    int fd = creat("file", 0600);
    struct statx all;
    char text[64];

    FAILS(ENODATA, fsetxattr(fd, "user.a", "1", 1, XATTR_REPLACE));
    WORKS(fsetxattr(fd, "user.a", "1", 1, XATTR_CREATE));
    FAILS(EEXIST, fsetxattr(fd, "user.a", "1", 1, XATTR_CREATE));
    WORKS(setxattr("file", "user.b", "22", 2, 0));
    WORKS(lsetxattr("file", "user.a", "333", 3, 0));
    FAILS(EOPNOTSUPP, fsetxattr(fd, "other.a", "1", 1, 0));
    FAILS(EPERM, lsetxattr("all/link", "user.a", "1", 1, 0));
    FAILS(ERANGE, fgetxattr(fd, "user.a", text, 2));
    HOLDS(fgetxattr(fd, "user.a", NULL, 0) == 3);
    WORKS(removexattr("file", "user.a"));
    FAILS(ENODATA, removexattr("file", "user.a"));
    HOLDS(getxattr("file", "user.b", text, 9) == 2 && text[1] == '2');
    HOLDS(memmem(text, flistxattr(fd, text, sizeof text), "user.b", 7) != NULL);
    WORKS(syscall(SYS_utime, "file", &(struct utimbuf){7, -5}));
    WORKS(syscall(SYS_statx, fd, "", AT_EMPTY_PATH, STATX_ALL, &all));
    HOLDS(all.stx_mtime.tv_sec == -5 && all.stx_ino == facts("file").st_ino);
    HOLDS(syscall(SYS_getdents, open("all/own", O_RDONLY), text, 64) == 48);
    HOLDS(text[18] == '.' && text[23] == S_IFDIR >> 12);
}

int
main(int count, char **words)
{
    void (*const parts[])(void) = {
        ids,     threads,           ambient,   bounding,
        no_root, file_capabilities, set_user,  no_new_privileges,
        owners,  new_root,          attributes};
    char state[64];
    int status;

    if (count > 1) {
        snprintf(state, sizeof state, "%u %x %lu", geteuid(), sets().effective,
                 getauxval(AT_SECURE));
        printf("found %s, expected %s\n", state, words[1]);
        return strcmp(state, words[1]) != 0;
    }
    for (size_t i = 0; i < sizeof parts / sizeof *parts; i++) {
        if (fork() == 0) {
            parts[i]();
            return 0;
        }
        HOLDS(wait(&status) > 0 && status == 0);
    }
    return 0;
}
