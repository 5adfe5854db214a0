/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the caller of a function of x86-64 with the table in .eh_frame. */
#ifndef SEEDBED_CALL_FRAME_H
#define SEEDBED_CALL_FRAME_H

#include "sim/linux/carrier/code_scan.h"

/* The caller's rsp is rsp or rbp plus `offset`. The return address is in the 8
 * bytes below it. */
typedef struct CallFrame {
    bool from_rbp;
    uint64_t offset;
    uint64_t saved_rbp; /* its distance below the caller's rsp; 0: unchanged */
} CallFrame;

/* Describes the frame at the linked @address of @file, which may be damaged.
 * Returns false if the table lacks it, or has an unusual rule. */
bool call_frame_find(Slice file, uint64_t address, CallFrame *frame);

#endif
