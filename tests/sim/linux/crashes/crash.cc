/* SPDX-License-Identifier: Apache-2.0 */
/* Fails in the way that its argument names. It is valid C, too. */
#include <assert.h>
#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define KEPT __attribute__((noinline))

static char *volatile text;
static volatile int count = 2147483647;

KEPT static void load(void) { assert(count == 1); }
KEPT static void commit(void) { assert(count == 2); }
KEPT static void give_up(void) { abort(); }
KEPT static void measure(void) { count = (int)strlen(text); }
KEPT static void release(void) { text = (char *)malloc(8); free(text); free(text); count = 0; }
KEPT static void forget(void) { for (int i = 0; i < 9; i++) text = (char *)malloc(8); }
KEPT static void *add(void *unused) { count = count + 1; return unused; }
#ifdef __cplusplus
#include <vector>
namespace shop {
KEPT void pick() { count = std::vector<int>(3).at(getpid() + 9); }
}
#endif

int main(int size, char **words)
{
    pthread_t thread;

    switch (words[size - 1][0]) {
    case 'l': load(); break;
    case 'c': commit(); break;
    case 'g': give_up(); break;
    case 'm': measure(); break;
    case 'r': release(); break;
    case 'f': forget(); break;
    case 'a': pthread_create(&thread, NULL, add, NULL); add(NULL); pause(); break;
#ifdef __cplusplus
    case 'p': shop::pick(); break;
#endif
    }
    return 0;
}
