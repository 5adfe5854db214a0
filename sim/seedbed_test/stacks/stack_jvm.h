/* SPDX-License-Identifier: Apache-2.0 */
/* Reads the text of an array of StackTraceElement. */
#ifndef SEEDBED_STACK_JVM_H
#define SEEDBED_STACK_JVM_H

/* Returns the frames for stack_source_json(). The caller owns them. */
char *stack_jvm_frames(const char *list);

#endif
