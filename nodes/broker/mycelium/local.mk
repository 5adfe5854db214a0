# SPDX-License-Identifier: Apache-2.0
noinst_LIBRARIES += libmycelium.a
libmycelium_a_SOURCES = %D%/mycelium_config.c %D%/mycelium_config.h
libmycelium_a_SOURCES += %D%/mycelium_settings.c %D%/mycelium_settings.h
libmycelium_a_SOURCES += %D%/settings_file.c %D%/settings_file.h
libmycelium_a_SOURCES += %D%/settings_file_toml.c %D%/settings_file_yaml.c

bin_PROGRAMS += mycelium-broker
mycelium_broker_SOURCES = %D%/mycelium_main.c
mycelium_broker_LDADD = libmycelium.a $(LIBS_LIVE) $(YAML_LIBS)
myceliumdir = $(pkgdatadir)/mycelium
dist_mycelium_DATA = %D%/broker.toml %D%/broker.yaml

EXTRA_DIST += %D%/README.md
