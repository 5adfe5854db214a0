/* SPDX-License-Identifier: Apache-2.0 */
/* Large headers that many files need. A quick build compiles them once, and
 * includes this file before all others. Other builds don't, so each file still
 * includes what it uses. */
#include <fcntl.h>
#include <inttypes.h>
#include <locale.h>
#include <math.h>
#include <stdbool.h>
#include <stdio.h>
#include <sys/mman.h>
#include <sys/random.h>
#include <sys/time.h>
#include <sys/wait.h>

#include <glib.h>
#include <glib/gstdio.h>
#include <json-glib/json-glib.h>
#include <protobuf-c/protobuf-c.h>
