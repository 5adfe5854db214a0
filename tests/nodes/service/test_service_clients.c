/* SPDX-License-Identifier: Apache-2.0 */
/* A request that is kept does not keep a much larger block in memory. */
#include "nodes/service/service_clients.h"

#include <check.h>
#include <stdlib.h>

#include "nodes/frame.h"

START_TEST(test_owner)
{
    LinkId link = link_stream(9, CHANNEL_CLIENT, 0) | LINK_ACCEPTED;
    ServiceClients *clients = service_clients_new(100000);
    Bytes *block = bytes_new(2 * FRAME_HEADER + 10 + 50000);
    Slice request;
    Effects fx;

    effects_init(&fx);
    frame_header(block->data, 10);
    frame_header(block->data + FRAME_HEADER + 10, 50000);
    service_clients_link(clients, link, LINK_UP, &fx);
    service_clients_feed(clients, link, slice_bytes(block));
    ck_assert(service_clients_next(clients, link, &request, &fx));
    ck_assert_ptr_null(request.owner);
    ck_assert(service_clients_next(clients, link, &request, &fx));
    ck_assert_ptr_eq(request.owner, block);
    service_clients_free(clients);
    bytes_unref(block);
    effects_clear(&fx);
}
END_TEST

int
main(void)
{
    Suite *suite = suite_create("service_clients");
    TCase *cases = tcase_create("service_clients");
    SRunner *runner = srunner_create(suite);
    int failed;

    tcase_set_timeout(cases, 120);
    tcase_add_test(cases, test_owner);
    suite_add_tcase(suite, cases);
    srunner_run_all(runner, CK_ENV);
    failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
