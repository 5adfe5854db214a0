/* SPDX-License-Identifier: Apache-2.0 */
/* Compares the type from statfs(2). The numbers are written out, because the
 * kernel's headers lack those of most cluster file systems. */
#include "sim/util/network_fs.h"

#include <glib.h>
#include <stdint.h>
#include <sys/vfs.h>

static const uint32_t types[] = {
    0x00006969, /* NFS */
    0x0000517b, /* SMB */
    0xff534d42, /* CIFS */
    0xfe534d42, /* SMB2 */
    0x0bd00bd0, /* Lustre */
    0x47504653, /* GPFS */
    0x19830326, /* BeeGFS */
    0x00c36400, /* Ceph */
    0xaad7aaea, /* PanFS */
    0x20030528, /* OrangeFS */
    0x01161970, /* GFS2 */
    0x7461636f, /* OCFS2 */
    0x5346414f, /* OpenAFS */
    0x6b414653, /* the kernel's AFS */
    0x73757245, /* Coda */
    0x01021997, /* 9P */
    0x786f4256, /* shared folders of VirtualBox */
    0x65735546, /* FUSE: sshfs, GlusterFS, virtiofs, ... */
};

bool
network_fs_has(const char *path)
{
    struct statfs status;

    if (statfs(path, &status) != 0) {
        return false;
    }
    for (unsigned i = 0; i < G_N_ELEMENTS(types); i++) {
        if ((uint32_t)status.f_type == types[i]) {
            return true;
        }
    }
    return false;
}
