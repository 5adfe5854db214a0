/* SPDX-License-Identifier: Apache-2.0 */
/* An album is the content of a snapshot: the pictures (service_picture.h) of
 * all services of a node. The album of a single service is just its picture. */
#ifndef SEEDBED_SERVICE_ALBUM_H
#define SEEDBED_SERVICE_ALBUM_H

#include "nodes/service/service_group.h"

typedef struct ServiceAlbum ServiceAlbum;

/* Returns an album that later commands do not change. The caller frees it. */
ServiceAlbum *service_album_new(const ServiceGroup *group);
void service_album_free(ServiceAlbum *album);
/* Writes its next bytes to @out, at most @size, and returns how many. They are
 * fewer only at its end. */
size_t service_album_read(ServiceAlbum *album, uint8_t *out, size_t size);

/* Replaces all states by those of an album. The album of a single service
 * belongs to the first one. Services without a picture become empty. Returns
 * false if @bytes are malformed, or if their services are not the first ones of
 * @group. */
bool service_album_restore(ServiceGroup *group, Slice bytes);
/* Call it if @bytes have the right checksum, but cannot be restored or give the
 * wrong digest. Writes one line with the service and the cause. The states are
 * of no use afterwards. */
void service_album_explain(ServiceGroup *group, Slice bytes, char *reason,
                           size_t size);
/* Returns a hash of what an album would contain. */
uint64_t service_album_digest(const ServiceGroup *group);

#endif
