/* SPDX-License-Identifier: Apache-2.0 */
/* A runtime is recognised by the functions that it exports for extensions. */
#include "sim/linux/kernel/calls/runtime_stack.h"

#include <sys/syscall.h>

#include "sim/linux/kernel/calls/hook_files.h"
#include "sim/linux/kernel/calls/program_call.h"
#include "sim/linux/kernel/network/sock.h"
#include "sim/linux/kernel/stack_wire.h"

#define STACK_FD  0x5eedbed /* as in the scripts of sim/linux/hooks */
#define TEXT_SIZE ((size_t)4 << 20)
#define ISOLATE   "_ZN2v87Isolate10GetCurrentEv"
#define CALL(name, ...)                                                        \
    program_call(program_call_find(name), (long[4]){__VA_ARGS__})
#define JNI(object, index, ...) call_jni(index, (long[4]){object, __VA_ARGS__})

static char *text;
static size_t text_size;
static const Thread *writer; /* of `text` */
static bool dumps;           /* its standard error goes there, too */

static void
tell(StackWire news, LinkId link)
{
    border_probe(STACK_WIRE_PROBE, (uint64_t[]){news, link}, 2, text,
                 writer == thread_current ? text_size : 0);
}

static void
take(long address)
{
    text_size = user_text(text, (const char *)address, TEXT_SIZE);
}

static void
ask_python(int fd)
{
    long state = CALL("PyGILState_Ensure", 0);
    char code[128];

    base_format(code, sizeof code,
                "exec(open('/.seedbed/seedbed_stack.py').read(), {'FD': %d})",
                fd);
    CALL("PyRun_SimpleStringFlags", (long)code);
    CALL("PyGILState_Release", state);
}

static void
ask_ruby(void)
{
    long code = (long)"eval(File.read('/.seedbed/stack.rb'), nil, '')";

    dumps = true;
    if ((int)CALL("ruby_thread_has_gvl_p", 0)) {
        CALL("rb_eval_string", code);
    } else {
        CALL("rb_thread_call_with_gvl", program_call_find("rb_eval_string"),
             code);
    }
}

static void
ask_php(void)
{
    long value[2] = {0}; /* a zval, whose string has 24 bytes of header */

    CALL("zend_eval_string", (long)"include '/.seedbed/stack.php'", (long)value,
         (long)"");
    take(value[0] + 24);
}

/* Calls the function with this @index in the table of the first argument. */
static long
call_jni(int index, const long *arguments)
{
    const long *table = USER_GET((long **)arguments[0]);

    return program_call(USER_GET(table + index), arguments);
}

/* The stack of a new Throwable, as one text. */
static void
ask_jvm(void)
{
    enum { ENV = 6, CLASS = 6, NEW = 28, METHOD = 33, INVOKE = 34 };
    enum { STATIC = 113, INVOKE_STATIC = 114, BYTES = 169, VERSION = 0x10006 };
    long machine = 0, env = 0, type, method, value;

    CALL("JNI_GetCreatedJavaVMs", (long)&machine, 1, (long)&value);
    JNI(machine, ENV, (long)&env, VERSION);
    type = JNI(env, CLASS, (long)"java/lang/Throwable");
    method = JNI(env, METHOD, type, (long)"<init>", (long)"()V");
    value = JNI(env, NEW, type, method);
    method = JNI(env, METHOD, type, (long)"getStackTrace",
                 (long)"()[Ljava/lang/StackTraceElement;");
    value = JNI(env, INVOKE, value, method);
    type = JNI(env, CLASS, (long)"java/util/Arrays");
    method = JNI(env, STATIC, type, (long)"toString",
                 (long)"([Ljava/lang/Object;)Ljava/lang/String;");
    value = JNI(env, INVOKE_STATIC, type, method, value);
    take(JNI(env, BYTES, value));
}

/* Runs a script in the thread's V8, if it has one. */
static void
hook_node(void)
{
    long isolate = CALL(ISOLATE, 0), scope = 0, context, code;
    /* Newer versions of V8 export no HandleScope, but Node-API opens one. Its
     * environment needs only the isolate, after the virtual table. */
    long env[128] = {0, isolate};

    if (isolate == 0) {
        return;
    }
    hook_files_show();
    CALL("napi_open_handle_scope", (long)env, (long)&scope);
    context = CALL("_ZN2v87Isolate17GetCurrentContextEv", isolate);
    code = CALL(
        "_ZN2v86String11NewFromUtf8EPNS_7IsolateEPKcNS_13NewStringTypeEi",
        isolate,
        (long)"try { const get = process.getBuiltinModule ||"
              "  ((name) => process.mainModule.require(name));"
              "const file = '/.seedbed/stack.cjs';"
              "get('vm').compileFunction(get('fs').readFileSync(file, 'utf8'),"
              "  ['require'], {filename: 'node:seedbed'})(get) } catch {}",
        0, -1);
    if (context != 0) {
        code = CALL("_ZN2v86Script7CompileENS_5LocalINS_7ContextEEENS1_INS_"
                    "6StringEEEPNS_12ScriptOriginE",
                    context, code);
        CALL("_ZN2v86Script3RunENS_5LocalINS_7ContextEEE", code, context);
    }
    CALL("napi_close_handle_scope", (long)env, scope);
}

static void
ask(int fd)
{
    StackWire news = STACK_WIRE_FRAMES;

    writer = thread_current;
    hook_files_show();
    if (program_call_find("JNI_GetCreatedJavaVMs")) {
        news = STACK_WIRE_JVM;
        ask_jvm();
    } else if (program_call_find("zend_eval_string")) {
        ask_php();
    } else if (program_call_find("rb_eval_string")) {
        ask_ruby();
    } else if (program_call_find("PyGILState_Ensure")) {
        ask_python(fd);
    } else if (program_call_find(ISOLATE)) {
        news = STACK_WIRE_NODE;
    } else if (writer->process->actions[SIGILL].flags & SA_ONSTACK) {
        /* Go prints its goroutines, and exits. A program may catch SIGQUIT. */
        dumps = true;
        thread_signal(writer->process, thread_current, SIGILL, SI_KERNEL, 0, 0);
        return;
    }
    tell(news, 0);
}

/* Returns the numbers of the order, or NULL if there is none. */
static const char *
order(void)
{
    return BORDER_MAILBOX->points[0] == '0' &&
                   base_has_prefix(BORDER_MAILBOX->points, STACK_WIRE_ORDER)
               ? BORDER_MAILBOX->points + strlen(STACK_WIRE_ORDER)
               : NULL;
}

long
runtime_stack_before(long number, const long *arguments)
{
    bool dumping = dumps && writer == thread_current;
    size_t size = (size_t)arguments[2];

    if (dumping && number == SYS_exit_group) {
        tell(STACK_WIRE_GO, 0);
    }
    if (number != SYS_write || (int)arguments[0] != (dumping ? 2 : STACK_FD) ||
        text == NULL) {
        return 0;
    }
    text_size = dumping ? text_size : 0;
    writer = thread_current;
    if (size <= TEXT_SIZE - text_size &&
        user_try_copy(text + text_size, (void *)arguments[1], size)) {
        text_size += size;
    }
    return arguments[2];
}

__attribute__((noinline)) static void
obey(long number, int fd, long result)
{
    static uint64_t sends;
    static int hooked[THREADS_MAX]; /* ids of threads */
    int *id = &hooked[thread_current->stack % THREADS_MAX];
    uint64_t link = base_number(order());
    uint64_t count = base_number(strchr(order(), ' ') + 1);
    const File *file = descriptor_peek(thread_current->process, fd);
    const Sock *sock = (const Sock *)file;
    /* V8 itself may write to an eventfd, where no script can run. */
    bool wrote = file != NULL && file->kind->type != 0 && result > 0 &&
                 (number == SYS_write || number == SYS_writev ||
                  number == SYS_sendto || number == SYS_sendmsg);

    if (wrote && file->kind->type == S_IFSOCK && sock->link != 0) {
        tell(STACK_WIRE_SENT, sock->link);
        if (sock->link == link && ++sends == count) {
            ask(fd);
        }
    }
    if (link == 0 && wrote && writer == thread_current) {
        writer = NULL;
    }
    if (link == 0 && count == 1 && *id != thread_current->id &&
        (wrote || number == SYS_epoll_wait || number == SYS_epoll_pwait)) {
        *id = thread_current->id;
        hook_node();
    }
}

void
runtime_stack_after(long number, const long *arguments, long result)
{
    if (order() != NULL && __builtin_setjmp(thread_current->escape) == 0) {
        text = text ?: base_alloc(TEXT_SIZE);
        obey(number, (int)arguments[0], result);
    }
}
