/* SPDX-License-Identifier: Apache-2.0 */
#include "nodes/service/service_reads.h"

#include <glib.h>

#include "nodes/probes.h"

struct ServiceReads {
    GArray *waiting; /* ServiceRead, the oldest at `first` */
    unsigned first;
    uint64_t bytes;
    uint64_t begun; /* the last number of which it was stated */
};

void
service_reads_add(ServiceReads *reads, ServiceRead read, Effects *fx)
{
    if (read.number != reads->begun) {
        reads->begun = read.number;
        effects_probe(fx, PROBE_READ_BEGIN, &read.number, 1, slice_of(NULL, 0));
    }
    read.request = slice_keep(read.request);
    reads->bytes += read.request.size;
    g_array_append_val(reads->waiting, read);
}

bool
service_reads_take(ServiceReads *reads, uint64_t number, ServiceRead *read)
{
    if (reads->first == reads->waiting->len) {
        return false;
    }
    *read = g_array_index(reads->waiting, ServiceRead, reads->first);
    if (read->number > number) {
        return false;
    }
    reads->bytes -= read->request.size;
    if (++reads->first * 2 >= reads->waiting->len) {
        g_array_remove_range(reads->waiting, 0, reads->first);
        reads->first = 0;
    }
    g_assert(reads->waiting->len > 0 || reads->bytes == 0);
    return true;
}

uint64_t
service_reads_bytes(const ServiceReads *reads)
{
    return reads->bytes;
}

ServiceReads *
service_reads_new(void)
{
    ServiceReads *reads = g_new0(ServiceReads, 1);

    reads->waiting = g_array_new(FALSE, FALSE, sizeof(ServiceRead));
    return reads;
}

void
service_reads_free(ServiceReads *reads)
{
    ServiceRead read;

    while (service_reads_take(reads, UINT64_MAX, &read)) {
        slice_drop(&read.request);
    }
    g_array_unref(reads->waiting);
    g_free(reads);
}
