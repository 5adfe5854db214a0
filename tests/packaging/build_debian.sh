#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
#
# Builds the packages from the tarball in FOLDER, with only the Build-Depends
# installed. Then lintian judges them. Run it as root of a Debian that you throw
# away afterwards.
#
#     build_debian.sh FOLDER
set -eu

cd "$1"
tar -xf seedbed-*.tar.gz
cd seedbed-*/
apt-get build-dep -y -qq ./
dpkg-buildpackage --no-sign
cd ..
rm -r seedbed-*/
apt-get install -y -qq --no-install-recommends lintian
lintian --allow-root --fail-on error,warning ./*.changes
