#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
#
# Installs the packages in FOLDER, and uses them as the README says. They must
# name COMMIT. Run it as root of a bare Debian that you throw away afterwards.
#
#     use_debian.sh FOLDER COMMIT
set -eux

packages=$1
commit=$2
examples=/usr/share/doc/seedbed/examples

add() {
    apt-get install -y -qq --no-install-recommends "$@"
}

as_user() {
    runuser -u nobody -- env HOME="$PWD" sh -eux
}

cd "$(mktemp -d)"
chown nobody .

# The programs need neither a compiler nor the other packages.
add "$packages"/seedbed_*.deb
dpkg-query -W seedbed | grep "$(echo "$commit" | cut -c 1-8)"
seedbed --version | grep "commit $commit"
as_user <<'END'
seedbed run raft-partition --seed 7 --trace text --capture pcap
test -s out/raft-partition/7/capture.pcap
seedbed replay out/raft-partition/7
seedbed plot out/raft-partition/7
test -s out/raft-partition/7/roles.png
seedbed report out/raft-partition/7
seedbed verify echo-ring
seedbed sweep raft-chaos --seeds 1..20
seedbed plot out/raft-chaos/sweep
ls out/raft-chaos/sweep/*.png
END
ls /usr/share/bash-completion/completions/seedbed \
    /usr/share/zsh/vendor-completions/_seedbed \
    /usr/share/fish/vendor_completions.d/seedbed.fish \
    /usr/share/man/man5/seedbed-scenario.5.gz

add "$packages"/libseedbed-client0_*.deb "$packages"/libseedbed-dev_*.deb \
    "$packages"/seedbed-doc_*.deb gcc libc6-dev
ls /usr/share/doc/seedbed/README.md \
    /usr/share/doc/seedbed/docs/pictures/demo.svg \
    /usr/share/doc/seedbed/docs/reference/seedbed.1.md
as_user <<END
cp $examples/echo/* $examples/service/* .
flags=\$(pkg-config --cflags --libs seedbed)
gcc -shared -fPIC -o echo.so echo.c echo_module.c \$flags
gcc -o echo echo.c echo_process.c \$flags
seedbed run echo-ring --set nodes.program=./echo.so >inline
seedbed run echo-ring --set nodes.program=./echo --isolation process >process
grep -F "\$(grep digest inline || echo no digest)" process
gcc -shared -fPIC -o team.so team*.c \$(pkg-config --cflags --libs seedbed-service)
seedbed run team.yaml
echo '#include <seedbed_client.h>
int main(void) { return seedbed_producer_open == 0; }' >client.c
gcc -o client client.c \$(pkg-config --cflags --libs seedbed-client)
./client
END

# The manual's finding: Redis loses a write, unless it syncs each one.
if [ "$(uname -m)" = x86_64 ]; then
    printf '#!/bin/sh\nexit 101\n' >/usr/sbin/policy-rc.d # start no service
    chmod +x /usr/sbin/policy-rc.d
    add redis-server
    sed -n '/^cat >redis.yaml/,/^```/{/^```/d; s,^\./seedbed,seedbed,; p}' \
        /usr/share/doc/seedbed/docs/test/own-server.md >redis.sh
    as_user <<'END'
sh redis.sh >said && exit 1
cat said
grep '^VIOLATED' said
grep 'it is red' said
seedbed replay out/redis/1 | grep '^the same: VIOLATED'
sed 's/--appendonly yes/& --appendfsync always/' redis.sh | sh | grep '^PASS'
END
fi

apt-get purge -y -qq seedbed seedbed-doc libseedbed-dev libseedbed-client0
[ -z "$(find /usr /etc /var/lib -iname '*seedbed*')" ]
