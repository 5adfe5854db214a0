/* SPDX-License-Identifier: Apache-2.0 */
/* Each rule returns true if it has decided. The first one that does counts. */
#include "sim/linux/verdicts/test_tolerance.h"

#include <inttypes.h>
#include <string.h>

#include "sim/linux/verdicts/test_times.h"
#include "sim/linux/verdicts/test_waiting.h"
#include "sim/linux/verdicts/test_wording.h"

/* A runner may print a result a little after the next test has begun. */
#define LAG (2 * SIM_MS)
/* A shorter wait for an answer is not silence. */
#define SILENCE_MIN (50 * SIM_MS)

/* What a request has to do with the failed tests. */
typedef struct Owners {
    const TestCase *excused;  /* the one that it has excused, or NULL */
    const TestCase *youngest; /* the last to begin that ran then, or NULL */
    bool abandoned;           /* one has ended before the answer came */
    bool needed; /* a later test has missed what it was to prepare */
} Owners;

typedef struct Judging {
    const Scenario *scenario;
    const ScenarioCommand *command;
    const GArray *faults;
    const GPtrArray *all; /* the requests of the host */
    Owners *owners;       /* for each of them */
    /* The rest is about one test. */
    TestCase *test;
    const char *message;
    TestWording wording;
    GPtrArray *own;  /* the requests that it may have made */
    unsigned rivals; /* failures up to its time that mention no connection */
} Judging;

static bool
is_during(const Exchange *request, const TestCase *test)
{
    return request->began < test->ended && request->ended > test->began &&
           (request->began + LAG >= test->began || request->service == 0);
}

static bool
is_abandoned(const Exchange *request, const TestCase *test)
{
    return request->service != 0 &&
           request->ended >
               test->ended - (request->end == EXCHANGE_CONNECTED ? LAG : 0) &&
           request->began + SILENCE_MIN <= test->ended;
}

/* Returns true if @request was an error for @test, and no retry repaired it. */
static bool
is_unrepaired(const Exchange *request, const TestCase *test)
{
    /* What looks like a retry at the very end may be the next test. */
    bool at_end =
        test->timing != TEST_TIMING_EXACT &&
        request->ended >= test->ended - MIN(test->ended, TEST_TIMES_ROUNDING);

    return (request->repaired > test->ended || at_end) &&
           (is_abandoned(request, test) ||
            (request->ended <= test->ended && exchange_log_failed(request)));
}

/* Returns the fault that explains trouble with @request, or NULL. A host may
 * learn only much later that a fault has broken its connection. A message of an
 * unknown protocol may need no answer, so a fault has to be in force. */
static const TestFault *
cause_of(const Judging *judging, const Exchange *request)
{
    bool broke =
        request->end == EXCHANGE_BROKEN || request->end == EXCHANGE_DROPPED;
    bool one_way =
        (request->end == EXCHANGE_WAITS || request->end == EXCHANGE_GIVEN_UP) &&
        request->status == READER_UNKNOWN;

    return test_faults_near(
        judging->faults, broke ? request->opened : request->began,
        MAX(request->began, MIN(request->ended, judging->test->ended)),
        one_way ? TEST_FAULTS_IN_FORCE : judging->command->recovery,
        request->service);
}

static const TestFault *
fault_at(const Judging *judging, SimTime at)
{
    return test_faults_near(judging->faults, at, at, judging->command->recovery,
                            0);
}

static const NodeGroup *
group_of(const Judging *judging, NodeId id)
{
    return node_group_of(judging->scenario->hosts,
                         judging->scenario->host_group_count, id);
}

static bool
has_error_inside(const Exchange *request)
{
    return request->status == READER_UNAVAILABLE &&
           strlen(request->answer) == 3 && request->answer[0] < '4';
}

/* Appends "POST /orders to api:80 got 503 at 1.500 s". */
static void
describe(const Judging *judging, const Exchange *request, GString *out)
{
    static const char *const ends[] = {
        [EXCHANGE_GIVEN_UP] = "got no answer",
        [EXCHANGE_REFUSED] = "was refused",
        [EXCHANGE_BROKEN] = "lost its connection",
        [EXCHANGE_UNRESOLVED] = "failed at the look-up of the name",
        [EXCHANGE_STALE] = "went to an old address",
        [EXCHANGE_ANSWERED] = "was answered",
        [EXCHANGE_CONNECTED] = "was slow",
        [EXCHANGE_DROPPED] = "was closed"};
    const NodeGroup *group = group_of(judging, request->service);
    ExchangeEnd end = request->ended > judging->test->ended ? EXCHANGE_GIVEN_UP
                                                            : request->end;

    g_string_append_printf(out, "%.60s to ",
                           request->title[0] != '\0' ? request->title
                           : request->hash != 0 || end == EXCHANGE_BROKEN
                               ? "a request"
                               : "a connection");
    if (group != NULL && group->name[0] != '\0') {
        g_string_append(out, group->name);
    } else {
        g_string_append_printf(out, "n%u", request->service);
    }
    if (request->end != EXCHANGE_UNRESOLVED) {
        g_string_append_printf(out, ":%u", ports_target(request->link));
    }
    g_string_append_printf(out, " at %.3f s ", (double)request->began / 1e9);
    if (end == EXCHANGE_ANSWERED && request->answer[0] != '\0') {
        g_string_append_printf(
            out, "got %s%s", request->answer,
            has_error_inside(request) ? " with an error in its body" : "");
    } else {
        g_string_append(out, ends[end]);
    }
    if (end == EXCHANGE_ANSWERED &&
        request->ended >= request->began + SILENCE_MIN) {
        g_string_append_printf(out, " after %.3f s",
                               (double)(request->ended - request->began) / 1e9);
    }
}

/* Tolerates the failure if there is a @fault. @request may be NULL. Returns
 * true. */
static bool
decide(const Judging *judging, const TestFault *fault, const char *text,
       const Exchange *request)
{
    GString *reason = g_string_new(text);

    g_assert(judging->test->reason == NULL);
    if (request != NULL) {
        describe(judging, request, reason);
    }
    if (fault != NULL) {
        g_string_append_printf(reason, " (fault %" PRIu64 ": %s)",
                               fault->number, fault_kind_name(fault->kind));
    }
    judging->test->tolerated = fault != NULL;
    judging->test->fault = fault != NULL ? fault->number : 0;
    judging->test->reason = g_string_free(reason, FALSE);
    return true;
}

/* Decides only if a fault explains @request. */
static bool
excuse(const Judging *judging, const char *text, const Exchange *request)
{
    const TestFault *fault = cause_of(judging, request);

    return fault != NULL && decide(judging, fault, text, request);
}

/* Returns the fault near the time at which the failure was reported. */
static const TestFault *
fault_at_report(const Judging *judging, SimTime recovery)
{
    return test_faults_near(judging->faults, judging->test->earliest,
                            judging->test->latest, recovery, 0);
}

static bool
by_users_pattern(const Judging *judging)
{
    const char *pattern = judging->command->log[SCENARIO_LOG_TOLERATE];
    const TestFault *fault = fault_at_report(
        judging, judging->command->recovery ?: TEST_FAULTS_RECOVERY);

    if (pattern != NULL && fault != NULL && strcmp(pattern, "none") != 0 &&
        test_wording_matches(judging->message, pattern)) {
        decide(judging, fault, "its message matches tests.tolerate", NULL);
    }
    return pattern != NULL;
}

/* Returns true if @read asks for what a server has confirmed to hold. */
static bool
is_confirmed(const Exchange *read)
{
    const Exchange *write = read->stored;

    return !read->writes && write != NULL && write->ended <= read->began &&
           ports_target(write->link) == ports_target(read->link) &&
           write->end == EXCHANGE_ANSWERED && write->status == READER_OK;
}

/* A test of durability catches errors, and then reads what was confirmed. Its
 * errors do not explain why that is missing. */
static bool
by_lost_write(const Judging *judging)
{
    const Exchange *lost = NULL;
    bool errors = false;

    for (unsigned i = 0; i < judging->own->len; i++) {
        const Exchange *request = judging->own->pdata[i];

        if (lost != NULL && request->hash == lost->hash) {
            return false; /* it polls */
        }
        if (is_unrepaired(request, judging->test)) {
            errors = true;
            lost = NULL;
        } else if (errors && request->status == READER_MISSING &&
                   is_confirmed(request)) {
            lost = request;
        }
    }
    return lost != NULL && judging->test->timing >= TEST_TIMING_ESTIMATED &&
           !judging->wording.wrapped &&
           decide(judging, NULL, "a confirmed write is missing: ", lost);
}

/* A server that stays away after the faults is a finding. */
static bool
by_last_error(const Judging *judging)
{
    const GPtrArray *own = judging->own;
    const Exchange *last = own->len > 0 ? own->pdata[own->len - 1] : NULL;

    return last != NULL && is_unrepaired(last, judging->test) &&
           cause_of(judging, last) == NULL &&
           fault_at(judging, last->began) == NULL &&
           decide(judging, NULL, "no fault was near when ", last);
}

/* An error excuses one test, and others only if they have the same message. */
static bool
is_free(const Judging *judging, unsigned index)
{
    const TestCase *other = judging->owners[index].excused;

    return other == NULL ||
           g_strcmp0(other->message, judging->test->message) == 0;
}

/* Returns true if @test has waited, but not as long as @request. */
static bool
outlasts(const Exchange *request, const TestCase *test)
{
    SimTime length = test->ended - test->began;

    return request->service != 0 &&
           length >= (exchange_log_failed(request) ? SILENCE_MIN : SIM_S) &&
           request->ended - request->began >= length - 2 * TEST_TIMES_ROUNDING;
}

/* Takes the last error within the times of @span, which the next test would
 * otherwise seem to share. With @stray, no failed test may have run then.
 * Tests that end together ran in parallel, and a shorter one has fewer errors
 * to choose from. So a first pass leaves those errors to it. */
static bool
take_error(const Judging *judging, const TestCase *span, bool stray)
{
    for (unsigned turn = 2 * judging->all->len; turn-- > 0;) {
        unsigned i = turn % judging->all->len;
        const Exchange *request = judging->all->pdata[i];
        Owners *owners = &judging->owners[i];
        const TestCase *other = owners->youngest;
        bool yields = turn != i && other != NULL &&
                      other->ended == span->ended && other->began > span->began;

        if (!yields && is_during(request, span) &&
            (is_unrepaired(request, span) ||
             (stray && outlasts(request, judging->test))) &&
            !(stray && owners->youngest != NULL) && owners->excused == NULL &&
            excuse(judging, "", request)) {
            owners->excused = judging->test;
            return true;
        }
    }
    return false;
}

/* If its times are a guess, a test may also have run beside others until its
 * report, or at any time before. */
static bool
by_own_error(const Judging *judging)
{
    const TestCase *test = judging->test;
    TestCase before = {.ended = test->latest};
    TestCase beside = {.began = test->began + test->latest - test->ended,
                       .ended = test->latest};

    return test->timing != TEST_TIMING_UNKNOWN &&
           (take_error(judging, test, false) ||
            (test->timing == TEST_TIMING_LOOSE &&
             (take_error(judging, &beside, false) ||
              take_error(judging, &before, true))));
}

/* An error that several tests may have met is this one's if its message says
 * so. A later success may then have been no retry, but another test. */
static bool
by_quoted_error(const Judging *judging)
{
    const TestCase *test = judging->test;
    const TestWording *says = &judging->wording;
    bool exact = test->timing == TEST_TIMING_EXACT;

    for (unsigned i = judging->all->len; i-- > 0;) {
        const Exchange *request = judging->all->pdata[i];
        bool failed = exchange_log_failed(request);
        bool lost = failed || request->end == EXCHANGE_DROPPED;
        bool slow = request->ended - request->began >= SILENCE_MIN;
        /* A reset can fail a test within the same step. */
        SimTime until = test->ended + (request->end == EXCHANGE_DROPPED);

        if (request->service == 0 || !is_free(judging, i) ||
            (exact ? request->began >= until || request->ended <= test->began
                   : request->began > test->latest)) {
            continue;
        }
        if (((lost && says->connection) ||
             (slow && says->connection && (says->usual || says->gave_up)) ||
             (failed && !has_error_inside(request) &&
              test_wording_quotes(judging->message, request->answer)) ||
             (failed && says->wrapped && (!exact || request->hash == 0)) ||
             (failed && says->status && !exact)) &&
            excuse(judging, "", request)) {
            return true;
        }
    }
    return false;
}

/* If as many different requests got a 5xx as tests have failed, each has met
 * one. Other errors would have raised an exception that mentions them. */
static bool
by_count(const Judging *judging)
{
    g_autoptr(GHashTable) different = g_hash_table_new(NULL, NULL);

    for (unsigned i = 0;
         i < judging->own->len && judging->test->timing == TEST_TIMING_UNKNOWN;
         i++) {
        const Exchange *request = judging->own->pdata[i];

        if (request->status == READER_UNAVAILABLE &&
            is_unrepaired(request, judging->test) &&
            cause_of(judging, request) != NULL &&
            g_hash_table_add(different, GSIZE_TO_POINTER(request->hash)) &&
            g_hash_table_size(different) >= judging->rivals) {
            return excuse(judging, "", request);
        }
    }
    return false;
}

/* Returns true if the test has read what the failed @write was to change, or a
 * collection that contains it. */
static bool
reads_target(const Judging *judging, const Exchange *write)
{
    for (unsigned i = 0; i < judging->own->len; i++) {
        const Exchange *read = judging->own->pdata[i];
        size_t size = strlen(read->target);

        if (size > 0 && !read->writes &&
            !(is_confirmed(read) && read->stored->began > write->ended) &&
            read->began > write->began && read->began < write->repaired &&
            strncmp(read->target, write->target, size) == 0 &&
            (write->target[size] == '\0' || write->target[size] == '/')) {
            return true;
        }
    }
    return false;
}

/* What the requests of a test say about its need for earlier steps. */
typedef struct Needs {
    bool asks, reads, writes;
    bool lacks; /* it was rejected, or missed what no server has confirmed */
    bool lost;  /* it missed what a server has confirmed */
} Needs;

static Needs
needs_of(const Judging *judging)
{
    bool timed = judging->test->timing != TEST_TIMING_UNKNOWN;
    Needs needs = {.asks = !timed};

    for (unsigned i = 0; i < judging->own->len; i++) {
        const Exchange *request = judging->own->pdata[i];
        bool reads = !request->writes && request->target[0] != '\0';

        needs.asks |= request->end == EXCHANGE_ANSWERED;
        needs.reads |= reads;
        needs.writes |= request->writes;
        needs.lost |= request->status == READER_MISSING && request->known;
        if (request->status == READER_MISSING ||
            request->status == READER_REJECTED) {
            needs.lacks |=
                timed || test_wording_quotes(judging->message, request->answer);
        } else if (timed && reads && request->status == READER_OK) {
            needs.lacks = false; /* the test has gone on, so it expected that */
        }
    }
    return needs;
}

/* Returns true if the test has used the server of @failed. With @denied, its
 * target must have answered with 401; so @failed was no login. */
static bool
uses(const Judging *judging, const Exchange *failed, bool denied)
{
    for (unsigned i = 0; i < judging->own->len; i++) {
        const Exchange *own = judging->own->pdata[i];

        if ((failed->end == EXCHANGE_UNRESOLVED
                 ? group_of(judging, own->service) ==
                       group_of(judging, failed->service)
                 : ports_target(own->link) == ports_target(failed->link)) &&
            (!denied || (strcmp(own->target, failed->target) == 0 &&
                         strcmp(own->answer, "401") == 0))) {
            return true;
        }
    }
    return false;
}

static bool
depends_on(const Judging *judging, const Needs *needs, const Exchange *failed,
           const Owners *owners)
{
    const TestCase *test = judging->test;

    /* A runner repeats the error of a shared fixture. Writes may then only
     * clean up after the previous test. */
    if (owners->excused != NULL && !needs->reads &&
        g_strcmp0(owners->excused->message, test->message) == 0) {
        return true;
    }
    if (!uses(judging, failed, false)) {
        return !needs->asks || judging->wording.connection;
    }
    if (failed->writes && reads_target(judging, failed)) {
        return true;
    }
    return !needs->lost && !uses(judging, failed, true) &&
           !(is_during(failed, test) && failed->repaired <= test->ended) &&
           (!needs->asks || needs->lacks || (owners->needed && !needs->writes));
}

/* Earlier tests and shared fixtures prepare what later tests use. */
static bool
by_fixture(const Judging *judging)
{
    const TestCase *test = judging->test;
    Needs needs = needs_of(judging);

    for (unsigned i = judging->all->len; i-- > 0;) {
        const Exchange *request = judging->all->pdata[i];
        Owners *owners = &judging->owners[i];
        bool failed = exchange_log_failed(request) || owners->abandoned;
        bool spoils =
            (failed &&
             (request->repaired > test->began || owners->excused != NULL)) ||
            (request->end == EXCHANGE_DROPPED && judging->wording.connection);

        if (request->began < test->ended && spoils &&
            depends_on(judging, &needs, request, owners) &&
            excuse(judging, "it depends on an earlier step: ", request)) {
            owners->needed |= needs.lacks;
            return true;
        }
    }
    return false;
}

static bool
decide_wait(const Judging *judging, const TestFault *fault,
            const Exchange *last)
{
    g_autofree char *text = g_strconcat(
        fault != NULL ? "it gave up waiting before the system could recover"
                      : "it waited in vain, with no fault near",
        last != NULL ? "; the last " : "", NULL);

    judging->test->waited = true;
    return decide(judging, fault, text, last);
}

static bool
by_polling(const Judging *judging)
{
    const TestCase *test = judging->test;
    g_autoptr(GPtrArray) polls = test_waiting_polls(
        test->timing == TEST_TIMING_LOOSE ? judging->all : judging->own,
        test->timing == TEST_TIMING_EXACT ? test->ended : 0);

    for (unsigned i = polls->len; i-- > 0;) {
        const Exchange *last = polls->pdata[i];
        const TestFault *fault = fault_at(judging, last->ended);
        guint index = 0;

        /* Without good times, another test may have polled. */
        if (g_ptr_array_find((GPtrArray *)judging->all, last, &index) &&
            is_free(judging, index) &&
            (test->timing >= TEST_TIMING_ESTIMATED ||
             (fault != NULL && !judging->wording.usual &&
              last->began < test->latest))) {
            judging->owners[index].excused = test;
            return decide_wait(judging, fault, last);
        }
    }
    return false;
}

/* Returns a fault that hinders a service behind the one that answered @read,
 * such as a worker, or NULL. */
static const TestFault *
fault_behind(const Judging *judging, const Exchange *read)
{
    for (unsigned i = 0; i < judging->faults->len; i++) {
        const TestFault *fault = &g_array_index(judging->faults, TestFault, i);

        for (NodeId id = 1;
             fault->began <= read->ended && fault->ended >= read->began &&
             id <= judging->scenario->node_count;
             id++) {
            if (fault->hosts[id] != 0 &&
                group_of(judging, id) != group_of(judging, read->service)) {
                return fault;
            }
        }
    }
    return NULL;
}

static bool
by_other_wait(const Judging *judging)
{
    const TestCase *test = judging->test;
    const Exchange *promised = test_waiting_promised(judging->own);
    const Exchange *slept = test_waiting_slept(judging->own);

    if (test->timing == TEST_TIMING_UNKNOWN) {
        return judging->wording.gave_up && judging->own->len > 0 &&
               decide_wait(judging,
                           fault_at_report(judging, judging->command->recovery),
                           NULL);
    }
    if (promised != NULL) {
        return decide_wait(judging, fault_at(judging, promised->ended),
                           promised);
    }
    if (slept != NULL && fault_behind(judging, slept) != NULL) {
        return decide_wait(judging, fault_behind(judging, slept), slept);
    }
    return judging->wording.gave_up && judging->all->len > 0 &&
           test->ended >= test->began + SILENCE_MIN &&
           decide_wait(judging, fault_at(judging, test->ended), NULL);
}

static bool
by_default(const Judging *judging)
{
    TestCase *test = judging->test;
    const TestFault *fault =
        fault_at_report(judging, judging->command->recovery);
    bool unread = false, errors = false, retried = false, answers = false;
    bool unsent = false, dropped = false;

    for (unsigned i = 0; i < judging->all->len; i++) {
        const Exchange *request = judging->all->pdata[i];

        unsent |= judging->owners[i].excused != NULL && request->hash == 0;
        /* An application inside the tests answers that with a status. */
        dropped |= request->end == EXCHANGE_DROPPED && fault != NULL &&
                   request->ended >= fault->began &&
                   request->ended <= test->ended;
    }
    for (unsigned i = 0; i < judging->own->len; i++) {
        const Exchange *request = judging->own->pdata[i];

        answers |= request->end == EXCHANGE_ANSWERED;
        unread |= request->status == READER_UNKNOWN;
        errors |= is_unrepaired(request, test);
        retried |=
            exchange_log_failed(request) && request->ended <= test->ended;
    }
    if (answers && !unread && !errors) {
        return decide(judging, NULL,
                      retried ? "all its requests were answered, after retries"
                      : unsent
                          ? "all its requests were answered; does it need the "
                            "data of an earlier test, which could not connect?"
                          : "all its requests were answered",
                      NULL);
    }
    if (fault == NULL && !errors) {
        return true;
    }
    test->unclear = true;
    return decide(
        judging,
        judging->wording.usual ||
                ((unread || (dropped && !errors)) && judging->wording.status)
            ? fault
            : NULL,
        errors   ? "its message decided: it is unclear which test met an error"
        : unread ? "its message decided: Seedbed cannot read its protocol"
                 : "its message decided: no request of it was seen",
        NULL);
}

static void
note_owner(Judging *judging, const TestCase *test)
{
    for (unsigned i = 0; i < judging->all->len; i++) {
        const Exchange *request = judging->all->pdata[i];
        Owners *owners = &judging->owners[i];

        if (is_during(request, test)) {
            if (!owners->youngest || test->began > owners->youngest->began) {
                owners->youngest = test;
            }
            owners->abandoned |= is_abandoned(request, test);
        }
    }
}

static void
judge_test(Judging *judging, TestCase *test, const GPtrArray *unworded)
{
    static bool (*const rules[])(const Judging *) = {
        by_users_pattern, by_last_error, by_lost_write,   by_own_error,
        by_fixture,       by_polling,    by_quoted_error, by_count,
        by_other_wait,    by_default};
    g_autoptr(GPtrArray) own = g_ptr_array_new();

    judging->test = test;
    judging->message = test->message ?: "";
    judging->wording = test_wording_read(judging->message);
    judging->own = own;
    judging->rivals = 0;
    for (unsigned i = 0; i < unworded->len; i++) {
        judging->rivals +=
            ((TestCase *)unworded->pdata[i])->ended <= test->ended + LAG;
    }
    for (unsigned i = 0; i < judging->all->len; i++) {
        if (is_during(judging->all->pdata[i], test) && is_free(judging, i)) {
            g_ptr_array_add(own, judging->all->pdata[i]);
        }
    }
    for (unsigned i = 0; !rules[i](judging); i++) {
        g_assert(i + 1 < G_N_ELEMENTS(rules));
    }
}

static void
judge_all(GArray *cases, const Scenario *scenario, NodeId id, ExchangeLog *log,
          const GArray *faults)
{
    const ClientGroup *group = scenario_client_group(scenario, id);
    const GPtrArray *all =
        test_requests_mark(log, faults, group->command.recovery);
    g_autofree Owners *owners = g_new0(Owners, all->len + 1);
    g_autoptr(GPtrArray) failed = g_ptr_array_new();
    g_autoptr(GPtrArray) unworded = g_ptr_array_new();
    Judging judging = {scenario, &group->command, faults, all,
                       .owners = owners};

    for (unsigned i = 0; i < cases->len && group->after_faults == 0; i++) {
        TestCase *test = &g_array_index(cases, TestCase, i);

        g_assert(test->began <= test->ended && test->earliest <= test->latest);
        if (test->outcome == TEST_FAILED) {
            g_ptr_array_add(failed, test);
            note_owner(&judging, test);
            if (!test_wording_read(test->message ?: "").connection) {
                g_ptr_array_add(unworded, test);
            }
        }
    }
    /* Where times overlap, a test that quotes a status has the first claim. */
    for (unsigned i = 0; i < failed->len; i++) {
        TestCase *test = failed->pdata[i];

        if (test->timing == TEST_TIMING_ESTIMATED &&
            test_wording_read(test->message ?: "").status) {
            judge_test(&judging, g_steal_pointer(&failed->pdata[i]), unworded);
        }
    }
    for (unsigned i = 0; i < failed->len; i++) {
        if (failed->pdata[i] != NULL) {
            judge_test(&judging, failed->pdata[i], unworded);
        }
    }
}

void
test_tolerance_judge(GArray *cases, const Scenario *scenario, NodeId id,
                     ExchangeLog *log, const GArray *faults)
{
    for (unsigned i = 0; i < cases->len && faults->len > 0; i++) {
        if (g_array_index(cases, TestCase, i).outcome == TEST_FAILED) {
            judge_all(cases, scenario, id, log, faults);
            return;
        }
    }
}
