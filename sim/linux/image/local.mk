# SPDX-License-Identifier: Apache-2.0
libsim_a_SOURCES += %D%/certificate_date.c %D%/certificate_date.h
libsim_a_SOURCES += %D%/image.c %D%/image.h
libsim_a_SOURCES += %D%/image_cache.c %D%/image_cache.h
libsim_a_SOURCES += %D%/image_client.c %D%/image_client.h
libsim_a_SOURCES += %D%/image_engine.c %D%/image_engine.h
libsim_a_SOURCES += %D%/image_index.h
libsim_a_SOURCES += %D%/image_layer.c %D%/image_layer.h
libsim_a_SOURCES += %D%/image_source.c %D%/image_source.h
libsim_a_SOURCES += %D%/image_tree.c %D%/image_tree.h
libsim_a_SOURCES += %D%/image_plugin.c

# It reads a variable of the environment.
HOST_FILES += %D%/image

EXTRA_DIST += %D%/README.md
