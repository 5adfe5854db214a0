/* SPDX-License-Identifier: Apache-2.0 */
/* The one CPU that all programs see: a single core like Intel's Haswell,
 * without the instructions whose results differ between runs. */
#ifndef SEEDBED_CPU_MODEL_H
#define SEEDBED_CPU_MODEL_H

#include "sim/linux/kernel/base/thread.h"

/* The features in EDX of leaf 1: all that every x86-64 has. */
#define CPU_MODEL_BASICS 0x078bfbffu

/* Offsets in the area of XSAVE: the low halves of the vector registers, the set
 * of parts that are in use, and the high halves. */
#define CPU_MODEL_XMM   160u
#define CPU_MODEL_PARTS 512u
#define CPU_MODEL_YMM   576u

/* The ways in which a program may still see the real CPU. */
typedef enum CpuModelLeak {
    CPU_MODEL_LEAK_FEATURES,
    CPU_MODEL_LEAK_AVX512,
    CPU_MODEL_LEAK_X87,
    CPU_MODEL_LEAK_SHARED,
    CPU_MODEL_LEAK_COUNTER,
} CpuModelLeak;

/* Reads the features of the real CPU. On most machines, it also makes an rdtsc
 * fault that no scan has found. */
void cpu_model_start(void);
/* States MAILBOX_PROBE_LEAK for the current process, once for each @leak. */
void cpu_model_leak(CpuModelLeak leak);
/* Carries out cpuid. */
void cpu_model_identify(greg_t *general);
/* Gives the saved vector registers the same bytes on every real CPU. */
void cpu_model_normalise(Registers *registers);
/* Carries out fxsave, or xsave if @extended. Returns false if @to is bad. */
bool cpu_model_save(Registers *registers, uint8_t *to, bool extended);
/* Sets the vector registers, or all, as they are when a program begins. */
void cpu_model_reset_vector(Registers *registers);
void cpu_model_reset(Registers *registers);

#endif
