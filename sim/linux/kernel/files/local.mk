# SPDX-License-Identifier: Apache-2.0
seedbed_linux_SOURCES += \
	%D%/content.c \
	%D%/content.h \
	%D%/filesystem.c \
	%D%/filesystem.h \
	%D%/folder_log.c \
	%D%/folder_log.h \
	%D%/host_view.c \
	%D%/host_view.h \
	%D%/image_view.c \
	%D%/image_view.h \
	%D%/initial_files.c \
	%D%/initial_files.h \
	%D%/inode.c \
	%D%/inode.h \
	%D%/inotify.c \
	%D%/inotify.h \
	%D%/junit_watch.c \
	%D%/junit_watch.h \
	%D%/line_discipline.c \
	%D%/line_discipline.h \
	%D%/lookup.c \
	%D%/lookup.h \
	%D%/mapped_file.c \
	%D%/mapped_file.h \
	%D%/mirror.c \
	%D%/mirror.h \
	%D%/mounts.c \
	%D%/mounts.h \
	%D%/naming.c \
	%D%/naming.h \
	%D%/opened.c \
	%D%/opened.h \
	%D%/overlay.c \
	%D%/overlay.h \
	%D%/pipe_end.c \
	%D%/pipe_end.h \
	%D%/procfs.c \
	%D%/procfs.h \
	%D%/pty.c \
	%D%/pty.h \
	%D%/sys_attribute.c \
	%D%/sys_file.c \
	%D%/sys_lock.c \
	%D%/sys_lock.h \
	%D%/sys_name.c \
	%D%/sys_splice.c \
	%D%/sys_xattr.c \
	%D%/sys_xattr.h

EXTRA_DIST += %D%/README.md
seedbed_linux_SOURCES += %D%/volume.c %D%/volume.h
seedbed_linux_SOURCES += %D%/mount_setup.c %D%/mount_setup.h
seedbed_linux_SOURCES += %D%/replica.c %D%/replica.h
seedbed_linux_SOURCES += %D%/volume_log.c %D%/volume_log.h
