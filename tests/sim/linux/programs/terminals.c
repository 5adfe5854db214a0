/* SPDX-License-Identifier: Apache-2.0 */
/* Pseudo-terminals: the line discipline, job control and hang-ups. */
#include <fcntl.h>
#include <poll.h>
#include <pty.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include "probe.h"

static int master, slave;
static struct termios modes;

/* Prints each read. Linux hands over pending bytes before a read fails. */
static void
drain(int fd)
{
    unsigned char bytes[200];
    ssize_t size;

    for (int i = 0; i < 5 && (size = read(fd, bytes, sizeof bytes)) >= 0; i++) {
        for (ssize_t k = 0; k < size; k++) {
            printf(bytes[k] >= ' ' && bytes[k] < 127 ? "%c" : "<%x>", bytes[k]);
        }
        fputs(fd == slave ? "|" : "", stdout);
    }
    SHOW(fd == slave);
}

static void
type(const char *text)
{
    SHOW(tcsetattr(slave, TCSANOW, &modes)
             ?: write(master, text, strlen(text)));
    usleep(10000);
    drain(slave);
    drain(master);
}

static int
ready(int fd)
{
    struct pollfd one = {fd, POLLIN | POLLOUT | POLLPRI, 0};

    poll(&one, 1, 0);
    return one.revents;
}

static void
discipline(void)
{
    struct termios usual = modes;
    char bytes[9];

    type("one\rtwo\nthr");
    type("ee\4\4");
    type("ab\177c d_e  \27\1\177\t\177\26\3\22\n");
    type("gone\25kept\n");
    type("lost");
    type("\3");
    type("\23");
    SHOW(write(slave, "x", 1));
    type("\21");
    modes.c_iflag |= IUTF8;
    modes.c_oflag |= XTABS;
    type("\303\244\303\244\177\t.\n");
    modes.c_lflag ^= ECHOE;
    type("ab\177\25c\n");
    modes.c_lflag ^= ECHO | ECHONL;
    type("secret\nrest");
    modes.c_lflag ^= ECHO | ICANON;
    type("a\177\r\n");
    cfmakeraw(&modes);
    type("\3\r\n");
    modes.c_cc[VMIN] = 0;
    type("");
    modes.c_cc[VMIN] = 5;
    modes.c_cc[VTIME] = 1;
    tcsetattr(slave, TCSAFLUSH, &modes);
    fcntl(slave, F_SETFL, 0);
    SHOW(write(master, "ab", 2));
    SHOW(read(slave, bytes, sizeof bytes));
    tcsetattr(slave, TCSADRAIN, &usual);
    SHOW(ioctl(master, TIOCPKT, &(int){1}) ?: tcflush(slave, TCIFLUSH));
    SHOW(ready(master));
    SHOW(write(slave, "x", 1));
    drain(master);
}

static void
session(void)
{
    sigset_t set;
    int child, status;

    sigfillset(&set);
    sigdelset(&set, SIGTTIN);
    signal(SIGTTIN, SIG_DFL);
    sigprocmask(SIG_SETMASK, &set, NULL);
    sigdelset(&set, SIGCHLD);
    openpty(&master, &slave, NULL, NULL, NULL);
    SHOW(ioctl(slave, TIOCSCTTY, 0));
    setsid();
    SHOW(open("/dev/tty", O_RDWR));
    SHOW(tcgetpgrp(slave));
    SHOW(close(open(ptsname(master), O_RDWR)));
    SHOW(tcgetsid(open("/dev/tty", O_RDWR)) == getpid());
    SHOW(write(master, "\3", 1) == 1 ? sigwaitinfo(&set, NULL) : 0);
    SHOW(ioctl(master, TIOCSWINSZ, &(struct winsize){9, 9, 0, 0})
             ?: sigwaitinfo(&set, NULL));
    if ((child = fork()) == 0) {
        setpgid(0, 0);
        SHOW(read(slave, &status, 4));
        SHOW(ioctl(slave, TIOCNOTTY) ?: open("/dev/tty", O_RDWR));
        _exit(0);
    }
    SHOW(waitpid(child, &status, WUNTRACED) > 0 ? WSTOPSIG(status) : 0);
    SHOW(tcsetpgrp(slave, child) ?: write(master, "a\n", 2));
    kill(child, SIGCONT);
    wait(NULL);
    SHOW(close(master) ?: sigwaitinfo(&set, NULL));
    SHOW(ready(slave));
    SHOW(read(slave, &status, 1));
    SHOW(write(slave, "x", 1));
    SHOW(tcgetattr(slave, &modes));
}

int
main(void)
{
    master = posix_openpt(O_RDWR | O_NONBLOCK);
    SHOW(open(ptsname(master), O_RDWR));
    SHOW(grantpt(master) ?: unlockpt(master) ?: ready(master));
    slave = open(ptsname(master), O_RDWR | O_NOCTTY | O_NONBLOCK);
    SHOW(strcmp(ttyname(slave), ptsname(master)));
    SHOW(tcgetattr(slave, &modes) ?: lseek(slave, 0, SEEK_SET));
    printf("%x %x %x %x\n", modes.c_iflag, modes.c_oflag, modes.c_cflag,
           modes.c_lflag);
    discipline();
    SHOW(close(slave) ?: ready(master));
    SHOW(read(master, &slave, 1));
    if (fork() == 0) {
        session();
    }
    wait(NULL);
    return 0;
}
