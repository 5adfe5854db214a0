/* SPDX-License-Identifier: Apache-2.0 */
/* The key-value store as proto/kv.proto describes it. It is slow and shares no
 * code with nodes/services/kv, so a mistake in there shows as a difference. It
 * has no snapshots. */
#ifndef SEEDBED_DUTY_KV_H
#define SEEDBED_DUTY_KV_H

#include "nodes/service/service.h"

extern const Service duty_kv_service;

#endif
