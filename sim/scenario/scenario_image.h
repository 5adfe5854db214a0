/* SPDX-License-Identifier: Apache-2.0 */
/* What a scenario learns from the container images that it names. */
#ifndef SEEDBED_SCENARIO_IMAGE_H
#define SEEDBED_SCENARIO_IMAGE_H

#include <glib.h>
#include <stdint.h>

/* A health check. A member that is 0 is not set. Times are nanoseconds. */
typedef struct ImageHealth {
    char *command; /* text for a shell, or words (command_words.h) */
    uint64_t interval, timeout, start_period, start_interval;
    unsigned retries;
} ImageHealth;

/* Lists end with NULL. What the configuration lacks is empty, and not NULL. */
typedef struct Image {
    char *digest;    /* "sha256:..." */
    char *reference; /* with the digest */
    char *folder;    /* has IMAGE_INDEX_FILE, and any files passwd and group */
    char **entrypoint, **command;
    char **variables; /* "NAME=VALUE" */
    char **volumes, **ports;
    char *user, *workdir, *stop_signal, *created;
    ImageHealth health;       /* HEALTHCHECK */
    int64_t certificate_date; /* see certificate_date.h */
} Image;

/* The store of images. The headers of sim/linux/image describe the
 * functions. */
typedef struct ScenarioImages {
    const Image *(*get)(const char *reference, GError **error);
    void (*expect)(const char *reference);
    char **(*layers)(const Image *image);
    void (*borrow)(const char *folder);
} ScenarioImages;

/* A plugin sets it before main(). If it is NULL, a scenario with a command or
 * an image cannot be read. */
extern const ScenarioImages *scenario_images;

#endif
