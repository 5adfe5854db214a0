/* SPDX-License-Identifier: Apache-2.0 */
/* The files of /proc and /sys agree with the system calls. */
#include <arpa/inet.h>
#include <fcntl.h>
#include <pthread.h>
#include <signal.h>
#include <stdarg.h>
#include <stdbool.h>
#include <sys/eventfd.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/sysinfo.h>
#include <sys/sysmacros.h>
#include <sys/utsname.h>
#include <sys/vfs.h>
#include <sys/wait.h>
#include <unistd.h>

#include "probe.h"

#define PAGE 4096L

static char content[1 << 22];
static int helper_id;

/* Reads a file into `content`. Its path has @id in place of a %d. */
static long
load(const char *format, int id)
{
    char path[128];
    long size = 0, count;
    int fd;

    snprintf(path, sizeof path, format, id);
    fd = open(path, O_RDONLY);
    while (fd >= 0 &&
           (count = read(fd, content + size, sizeof content - 1 - size)) > 0) {
        size += count;
    }
    content[size] = '\0';
    return fd < 0 ? -1 : close(fd);
}

static bool
has(const char *format, ...)
{
    char text[256];
    va_list values;

    va_start(values, format);
    vsnprintf(text, sizeof text, format, values);
    va_end(values);
    return strstr(content, text) != NULL;
}

static long
number_after(const char *text)
{
    return strtol(strstr(content, text) + strlen(text), NULL, 10);
}

static long
links(const char *path)
{
    struct stat facts;

    return stat(path, &facts) ?: (long)facts.st_nlink;
}

static void *
help(void *barrier)
{
    helper_id = gettid();
    pthread_barrier_wait(barrier);
    pthread_barrier_wait(barrier);
    return NULL;
}

static void
threads(void)
{
    pthread_barrier_t barrier;
    pthread_t helper;
    cpu_set_t cpus = {0};
    int cpu = sched_getcpu();

    SHOW(sched_setaffinity(0, sizeof cpus, &cpus));
    CPU_SET(cpu, &cpus);
    SHOW(sched_setaffinity(0, sizeof cpus, &cpus));
    SHOW(sched_getaffinity(1 << 30, sizeof cpus, &cpus));
    SHOW(links("/proc/self/task"));
    pthread_barrier_init(&barrier, NULL, 2);
    pthread_create(&helper, NULL, help, &barrier);
    pthread_barrier_wait(&barrier);
    SHOW(links("/proc/self/task"));
    SHOW(links("/proc/self/fd"));
    SHOW(links("/proc/self") > 2 && links("/proc") > 2);
    SHOW(pthread_setname_np(helper, "helper"));
    SHOW(load("/proc/self/task/%d/status", helper_id));
    SHOW(has("Name:\thelper\n") && has("Threads:\t2\n"));
    SHOW(has("Tgid:\t%d\n", getpid()) && has("\nPid:\t%d\n", helper_id));
    SHOW(has("Uid:\t%d\t", getuid()) && has("Cpus_allowed_list:\t%d\n", cpu));
    load("/proc/thread-self/stat", 0);
    SHOW(has("%d (proc) R %d %d ", getpid(), getppid(), getpgrp()));
    pthread_barrier_wait(&barrier);
    pthread_join(helper, NULL);
    SHOW(load("/proc/self/task/%d/stat", getppid()));
}

static void
processes(char *title)
{
    siginfo_t info;
    int child = fork(), fields = 1;

    if (child == 0) {
        memcpy(title, "busy", sizeof "busy");
        _exit(raise(SIGSTOP));
    }
    waitpid(child, NULL, WUNTRACED);
    load("/proc/%d/cmdline", child);
    puts(content);
    load("/proc/%d/environ", child);
    SHOW(strcmp(content, environ[0]));
    load("/proc/%d/stat", child);
    SHOW(has("(proc) T"));
    kill(child, SIGKILL);
    waitid(P_PID, child, &info, WEXITED | WNOWAIT);
    load("/proc/%d/stat", child);
    SHOW(has("(proc) Z"));
    for (const char *at = content; *at != '\0'; at++) {
        fields += *at == ' ';
    }
    SHOW(fields);
    waitpid(child, NULL, 0);
    SHOW(load("/proc/%d/stat", child));
    setrlimit(RLIMIT_NOFILE, &(struct rlimit){100, 200});
    load("/proc/self/limits", 0);
    printf("%.79s", strstr(content, "Max open files"));
}

static void
files(void)
{
    int fd = open("mapped", O_RDWR | O_CREAT | O_CLOEXEC, 0600);
    char *map = mmap(NULL, 4 * PAGE, PROT_READ, MAP_PRIVATE, fd, PAGE);
    long written = (load("/proc/self/io", 0), number_after("wchar:"));

    written += write(fd, "hello", 5);
    load("/proc/self/io", 0);
    SHOW(number_after("wchar:") - written);
    load("/proc/self/fdinfo/%d", fd);
    SHOW(has("pos:\t5\nflags:\t02"));
    SHOW(lockf(fd, F_LOCK, 3));
    load("/proc/locks", 0);
    SHOW(has("POSIX  ADVISORY  WRITE %d ", getpid()) && has(" 5 7\n"));
    close(fd);
    SHOW(load("/proc/self/fdinfo/%d", fd));
    unlink("mapped");
    mprotect(map + PAGE, PAGE, PROT_NONE);
    load("/proc/self/maps", 0);
    SHOW(has("%lx-%lx ---p 00002000", map + PAGE, map + 2 * PAGE));
    SHOW(has("/mapped (deleted)\n") && has("/proc\n") && has("[stack]"));
    mprotect(map + PAGE, PAGE, PROT_READ);
    map = mremap(map, 4 * PAGE, 99 * PAGE, MREMAP_MAYMOVE);
    load("/proc/self/smaps", 0);
    SHOW(has("%lx-%lx r--p 00001000", map, map + 99 * PAGE));
    munmap(map, 99 * PAGE);
    load("/proc/self/maps", 0);
    SHOW(has("/mapped"));
    fd = open("/proc/self/oom_score_adj", O_WRONLY | O_TRUNC);
    SHOW(write(fd, "1001\n", 5));
    SHOW(write(fd, "1000\n", 5));
    load("/proc/self/oom_score_adj", 0);
    SHOW(number_after(""));
    SHOW(fallocate(fd, 0, 0, 9));
    SHOW(ftruncate(fd, 9) ?: lseek(fd, 0, SEEK_END));
    SHOW(dup2(eventfd(0, 0), 99));
    SHOW(readlink("/proc/self/fd/99", content, 99));
}

static void
mounted(const char *path)
{
    struct statfs volume;
    struct stat facts;
    long id;

    stat(path, &facts);
    statfs(path, &volume);
    load("/proc/self/fdinfo/%d", open(path, O_PATH));
    id = number_after("mnt_id:");
    load("/proc/self/mountinfo", 0);
    printf("%s %lx %d\n", path, volume.f_type,
           has("%ld ", id) &&
               has(" %u:%u /", major(facts.st_dev), minor(facts.st_dev)));
}

static void
machine(void)
{
    struct sockaddr_in address = {AF_INET, 0, {htonl(INADDR_LOOPBACK)}, {0}};
    int listener = socket(AF_INET, SOCK_STREAM, 0);
    struct utsname names;
    struct sysinfo facts;

    SHOW(bind(listener, (void *)&address, sizeof address) ||
         listen(listener, 1));
    getsockname(listener, (void *)&address, &(socklen_t){sizeof address});
    load("/proc/net/tcp", 0);
    SHOW(has("0100007F:%04X 00000000:0000 0A 00000000:00000000",
             ntohs(address.sin_port)));
    SHOW(load("/proc/net/tcp6", 0) < 0 || has(" remote_address "));
    uname(&names);
    load("/proc/sys/kernel/hostname", 0);
    SHOW(has("%s\n", names.nodename));
    sysinfo(&facts);
    load("/proc/meminfo", 0);
    SHOW(number_after("MemTotal:") * 1024 - facts.totalram * facts.mem_unit);
    mounted("/proc/self");
    mounted("/sys/class");
    mounted("/dev/shm");
}

int
main(int count, char **arguments)
{
    (void)count;
    threads();
    processes(arguments[0]);
    files();
    machine();
    return 0;
}
