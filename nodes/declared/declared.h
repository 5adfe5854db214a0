/* SPDX-License-Identifier: Apache-2.0 */
/* A declared service: a .proto file, tables, and one function for each
 * operation. The layer does the rest: Raft, sessions, snapshots, forwarding,
 * JSON, and calls from scripts. nodes/examples/bank is a complete example, and
 * docs/simulate/services.md explains it.
 *
 * THE .proto FILE (proto3) has the rows as messages, and these three:
 *
 *     service Commands { rpc transfer(Transfer) returns (Account); }
 *     service Queries { rpc balance(Account) returns (Account); }
 *     message Events { Transfer transferred = 1; }
 *
 * Clients call "bank.transfer". A name that is a word of C gets a final "_",
 * which clients leave out. The event has the topic "bank.transferred"; a "_" in
 * its name becomes a dot there.
 *
 * AN OPERATION is a function that begins with OPERATION(). All those of a file
 * belong to the service that this file declares.
 *
 * - A command runs on every node, in the order of the log, so it has to be
 *   deterministic. It happens once, however often the client repeats it.
 * - A query changes nothing. The client says whether it may be stale.
 * - An operation that fails is left at once, with longjmp(), and all its
 *   changes and events are taken back. So use no memory but that of this
 *   header, which is freed after the operation.
 * - It fails with "too_large" if it reads 64 MiB of rows, counted as by
 *   call_bytes(). It fails with "no_memory" if the tables outgrow their budget.
 *
 * The macros need the variable `call`. Where they take fields, write these as
 * in an initializer: `GET(accounts, .name = in->from)`.
 *
 * PROVISIONAL, like nodes/service/service.h. Build with `pkg-config
 * seedbed-service`. */
#ifndef SEEDBED_DECLARED_H
#define SEEDBED_DECLARED_H

#include <glib.h>
#include <string.h>

#include "nodes/config.h"
#include "nodes/tables/tables.h"

/* The most bytes of a packed request, and of a packed answer. */
#define DECLARED_REQUEST_MAX (256u * 1024)
#define DECLARED_ANSWER_MAX  (1024u * 1024)

typedef struct Call {
    /* STEADY TIME of nodes/service/service.h, for deadlines. A query sees the
     * time of the last command. */
    SimTime now;
    SimTime wall;       /* THE TIME OF COMMANDS there, for time stamps */
    const char *tenant; /* of the caller; "" if it may see all tenants */
} Call;

/* Declarations */

typedef void (*DeclaredFunction)(Call *call, void *message);

typedef struct Table {
    TableShape shape;
    /* Gets each row whose field shape.expires has been reached by Call.now,
     * after the row was removed. It may do all that a command does, also put
     * the row back with a later deadline. Set it with TIMED_TABLE(). */
    DeclaredFunction expire;
    SimTime slack; /* rows may expire this much later, which saves commands */
    /* Its growth never causes "no_memory". The service asks call_is_full(). */
    bool bounds_itself;
} Table;

/* Declares the table @name. Its other arguments are the rest of a Table:
 *
 *     TABLE(accounts, Bank__Account, bank__account, .shape.key = "name");
 */
#define TABLE(name_, Row, row_, ...)                                           \
    typedef Row name_##_row;                                                   \
    static const Table name_ = {                                               \
        .shape.name = #name_, .shape.row = &row_##__descriptor, __VA_ARGS__}
/* NOLINTBEGIN(bugprone-macro-parentheses): types and parts of names */
/* A TABLE() whose rows expire by their field "deadline". It also declares the
 * static function @expire_, which is its Table.expire. */
#define TIMED_TABLE(name_, Row, row_, expire_, ...)                            \
    static void expire_(Call *call, Row *row);                                 \
    TABLE(name_, Row, row_, .shape.expires = "deadline",                       \
          .expire = (DeclaredFunction)expire_, __VA_ARGS__)

/* What a caller of the gateway needs. Each role may do what those before it
 * may. Other clients need the permission read, write, run or administer, in the
 * order of the roles; see PERMISSIONS in seedbed-node(1). */
typedef enum DeclaredRole {
    ROLE_DEFAULT, /* ROLE_VIEWER for a query, ROLE_OPERATOR for a command */
    ROLE_VIEWER,
    ROLE_OPERATOR,
    ROLE_EXPERIMENTER,
    ROLE_ADMIN, /* such an operation also refuses all tenants */
} DeclaredRole;

typedef struct DeclaredOperation {
    const char *name;
    const char *request; /* the name of its type in C */
    DeclaredFunction run;
    DeclaredRole role;
    bool
        unaudited; /* programs call it all the time; only refusals are logged */
    const struct DeclaredOperation *next; /* in the same file */
} DeclaredOperation;

/* The operations of this file. The list is made when the program is loaded. */
G_GNUC_UNUSED static const DeclaredOperation *declared_operations;

/* `OPERATION(transfer, Bank__Transfer)` adds an operation to that list, and is
 * the head of its function, which has the parameters `call` and `in`. Others
 * may call that by the name with "on_" before it.
 * Further arguments may be `.role = ...` and `.unaudited = true`. */
#define OPERATION(name_, Request, ...)                                         \
    static void on_##name_(Call *call, const Request *in);                     \
    __attribute__((constructor)) static void declare_##name_(void)             \
    {                                                                          \
        static DeclaredOperation own = {#name_, #Request,                      \
                                        .run = (DeclaredFunction)on_##name_,   \
                                        __VA_ARGS__};                          \
                                                                               \
        own.next = declared_operations;                                        \
        declared_operations = &own;                                            \
    }                                                                          \
    static void on_##name_(Call *call, G_GNUC_UNUSED const Request *in)

/* The setting "lease" of the service "registry" is the key registry_lease of a
 * node's configuration. Those of the leader are written into the log, and hold
 * on all nodes. */
typedef struct DeclaredSetting {
    const char *name;
    ConfigKind kind; /* a count, switch, duration, size, fraction or text */
    const char *standard; /* the default, as in a configuration: "10 s" */
    uint64_t min, max;
    const char *about;
} DeclaredSetting;

typedef struct Declared {
    const char *name;
    /* From the .proto file. Each may be NULL. */
    const ProtobufCServiceDescriptor *commands, *queries;
    const ProtobufCMessageDescriptor *events;
    const DeclaredOperation *const *operations; /* DECLARED() sets it */
    /* These lists end at the first empty item. */
    const Table *tables[12];
    DeclaredSetting settings[8];
    /* A query that fails if the tables are wrong, or NULL. The simulator runs
     * it after each command that has changed them. See EACH_CHANGE(). */
    void (*invariant)(Call *call);
    /* It keeps the data of tenants apart. Otherwise it refuses tenants. */
    bool tenants;
    /* A row belongs to the Call.tenant that added it. The simulator checks that
     * no answer to another tenant depends on it. */
    bool private_rows;
} Declared;

/* The first members of a Declared. @prefix is that of its package in C. */
#define DECLARED(name_, prefix)                                                \
    .name = name_, .operations = &declared_operations,                         \
    .commands = &prefix##commands__descriptor,                                 \
    .queries = &prefix##queries__descriptor,                                   \
    .events = &prefix##events__descriptor
/* NOLINTEND(bugprone-macro-parentheses) */

/* Tables. Rows are copies: to change one, PUT() it. */

/* Returns the row with this key, or NULL. NEED() fails with "not_found". */
#define GET(table, ...)                                                        \
    ((table##_row *)call_get(call, &(table), &(table##_row){__VA_ARGS__},      \
                             false))
#define NEED(table, ...)                                                       \
    ((table##_row *)call_get(call, &(table), &(table##_row){__VA_ARGS__}, true))
/* Returns the row with this key, or else a new one that is not stored yet. */
#define GET_OR_NEW(table, ...)                                                 \
    (GET(table, __VA_ARGS__) ?: NEW(table##_row, __VA_ARGS__))
/* Adds a row, or replaces the one with its key. */
#define PUT(table, ...) call_put(call, &(table), (table##_row *){__VA_ARGS__})
/* Returns false if there was no row with this key. */
#define REMOVE(table, ...)                                                     \
    call_remove(call, &(table), &(table##_row){__VA_ARGS__})
/* Removes the row with the key of @row. */
#define REMOVE_ROW(table, row) call_remove(call, &(table), (table##_row *){row})
/* A loop with the variable @row, as tables_scan() describes it:
 *
 *     EACH(bid, bids, "auction", .auction = id) { ... }
 *     EACH(account, accounts, "") { ... }
 */
#define EACH(row, table, where, ...)                                           \
    for (table##_row * row,                                                    \
         *row##_scan = (void *)call_scan(call, &(table), where,                \
                                         &(table##_row){__VA_ARGS__});         \
         ((row) = call_next(call, (void *)row##_scan)) != NULL;)
/* Returns the first row of such a loop, or NULL. */
#define FIRST(table, where, ...)                                               \
    ((table##_row *)call_next(                                                 \
        call, call_scan(call, &(table), where, &(table##_row){__VA_ARGS__})))
/* These remove all rows of such a loop, or APPEND() them to a field. */
#define REMOVE_ALL(table, ...)                                                 \
    EACH (each_, table, __VA_ARGS__)                                           \
    REMOVE_ROW(table, each_)
#define COLLECT(message, field, ...)                                           \
    EACH (each_, __VA_ARGS__)                                                  \
    APPEND(message, field, each_)
/* For an invariant of large tables: a loop over the command's changes, in
 * order. @before is NULL for an added row, and @after for a removed one. A row
 * may change more than once, and GET() returns its last state. Now and then
 * the invariant runs again as if one command had added all rows. */
/* NOLINTBEGIN(bugprone-macro-parentheses): names of variables */
#define EACH_CHANGE(before, after, table)                                      \
    for (table##_row * (before), *(after),                                     \
         *after##_walk = call_changes(call, &(table));                         \
         call_next_change(call, after##_walk, &(before), &(after));)
/* NOLINTEND(bugprone-macro-parentheses) */
/* These return the number of rows, and an estimate of their memory: their
 * packed size and 256 bytes for each. */
uint64_t call_count(Call *call, const Table *table);
uint64_t call_bytes(Call *call, const Table *table);
/* Returns true if all tables together fill their memory budget. */
bool call_is_full(const Call *call);

/* Answers and failures */

/* Gives the answer, which is empty otherwise. The operation goes on. */
#define ANSWER(...) call_answer(call, (__VA_ARGS__), sizeof(*(__VA_ARGS__)))
/* Unless @condition holds, fails with @code and a text as for printf(). */
#define REQUIRE(condition, code, ...)                                          \
    ((condition) ? (void)0 : call_fail(call, code, __VA_ARGS__))
/* Returns @row. If that is NULL, fails as REQUIRE() does. */
#define OR_FAIL(row, ...)                                                      \
    ((__typeof__(row))((row) ?: (call_fail(call, __VA_ARGS__), NULL)))
/* @code is a word for programs, such as "not_found". The layer has these:
 * unknown_operation, invalid, not_found, forbidden, too_large, timeout,
 * no_memory, key_reused, and expired for events that are no longer kept. */
G_GNUC_NORETURN G_GNUC_PRINTF(3, 4) void call_fail(Call *call, const char *code,
                                                   const char *format, ...);
/* Ends a query without an answer. It runs again after the next event whose
 * topic matches @pattern. If the client's time to wait is over, it fails with
 * "timeout". In a pattern, the word "*" stands for one word, and a last word
 * ">" for one or more. */
G_GNUC_NORETURN void call_wait(Call *call, const char *pattern);
#define WAIT_UNTIL(condition, pattern)                                         \
    ((condition) ? (void)0 : call_wait(call, pattern))
/* The answer to this command is that of a query, which begins after it and may
 * wait: `THEN("bank.balance", account)`. Both have one type of answer. */
#define THEN(query, ...)                                                       \
    call_then(call, query, (__VA_ARGS__), sizeof(*(__VA_ARGS__)))

/* Events. The newest are kept, and the query "cluster.watch" returns them. An
 * event belongs to Call.tenant; a service with tenants may change that. */

/* Publishes the field @name of the message Events. */
#define PUBLISH(name, ...)                                                     \
    call_publish(call, #name, (__VA_ARGS__), sizeof(*(__VA_ARGS__)))
/* Publishes JSON under any @topic. Fails with "invalid" if that is not made of
 * words with dots between them, or begins with the name of a service. */
void call_publish_json(Call *call, const char *topic, const char *json);

/* Other services */

/* Runs an operation such as "telemetry.record" within this one, and returns its
 * answer. If it fails or waits, CALL() does the same. TRY() returns NULL then,
 * also if that service is switched off. A query can only call queries. A
 * command cannot call an operation that waits or uses THEN(). */
#define CALL(operation, ...)                                                   \
    call_other(call, operation, (__VA_ARGS__), sizeof(*(__VA_ARGS__)), true)
#define TRY(operation, ...)                                                    \
    call_other(call, operation, (__VA_ARGS__), sizeof(*(__VA_ARGS__)), false)

/* Settings, ids and memory */

uint64_t call_setting(Call *call, const char *name);
const char *call_setting_text(Call *call, const char *name);
/* Returns 1 the first time in the life of the cluster, then 2, and so on. Each
 * service counts for itself. Only for commands. */
uint64_t call_next_id(Call *call);
/* Returns memory that is zero. */
void *call_alloc(Call *call, size_t size);
G_GNUC_PRINTF(2, 3) char *call_text(Call *call, const char *format, ...);
/* Returns a new message with these fields. A literal would end with its block.
 */
#define NEW(Type, ...)                                                         \
    ((Type *)memcpy(call_alloc(call, sizeof(Type)), &(Type){__VA_ARGS__},      \
                    sizeof(Type)))
/* Appends an item to a repeated field. */
#define APPEND(message, field, ...)                                            \
    ((message)->field =                                                        \
         call_grow(call, (message)->field, (message)->n_##field,               \
                   sizeof(__typeof__((message)->field[0]))),                   \
     (message)->field[(message)->n_##field] = (__VA_ARGS__),                   \
     (void)(message)->n_##field++)
/* For a repeated string. DROP() needs a list that has @text. */
#define HAS(message, field, text)                                              \
    (call_find((message)->field, (message)->n_##field, text) >= 0)
#define DROP(message, field, text)                                             \
    call_drop((message)->field, &(message)->n_##field, text)

/* The node program */

/* For NodeProgram: a node with the @services, a list that ends with NULL. All
 * nodes of a cluster need the same list. */
void *declared_make(const Declared *const *services, const NodeSetup *setup,
                    char *error, size_t error_size);
void declared_step(void *node, const Input *input, Effects *fx);
void declared_free(void *node);

/* Makes a shared object a node program: `DECLARED_PROGRAM("bank", &bank)`. */
#define DECLARED_PROGRAM(name, ...)                                            \
    static void *make_node(const NodeSetup *setup, char *error, size_t size)   \
    {                                                                          \
        static const Declared *const services[] = {__VA_ARGS__, NULL};         \
                                                                               \
        return declared_make(services, setup, error, size);                    \
    }                                                                          \
    const NodeProgram *seedbed_node_program(void)                              \
    {                                                                          \
        static const NodeProgram program = {                                   \
            NODE_ABI,  name,          "declared services",                     \
            make_node, declared_step, declared_free};                          \
                                                                               \
        return &program;                                                       \
    }

/* Only for the macros above. @size is that of the message, which is checked
 * against its declaration. */
void *call_get(Call *call, const Table *table, void *key, bool needed);
void call_put(Call *call, const Table *table, void *row);
bool call_remove(Call *call, const Table *table, void *key);
TableScan *call_scan(Call *call, const Table *table, const char *where,
                     void *values);
void *call_next(Call *call, TableScan *scan);
void *call_changes(Call *call, const Table *table);
bool call_next_change(Call *call, void *changes, void *before, void *after);
void call_answer(Call *call, const void *message, size_t size);
void call_then(Call *call, const char *query, const void *message, size_t size);
void call_publish(Call *call, const char *name, const void *message,
                  size_t size);
void *call_other(Call *call, const char *operation, const void *message,
                 size_t size, bool needed);
void *call_grow(Call *call, void *items, size_t count, size_t item_size);
int call_find(char *const *list, size_t count, const char *text);
void call_drop(char **list, size_t *count, const char *text);

#endif
