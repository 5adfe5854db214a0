/* SPDX-License-Identifier: Apache-2.0 */
/* Lets scenarios and archives of runs use the cache of images. */
#include "sim/linux/image/image_cache.h"

__attribute__((constructor)) static void
plug_in(void)
{
    static const ScenarioImages images = {
        image_get, image_expect, image_cache_layers, image_cache_borrow};

    scenario_images = &images;
}
