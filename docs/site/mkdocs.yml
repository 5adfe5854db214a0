# SPDX-License-Identifier: Apache-2.0
# build.sh copies the pages. hooks.py renders them, and adds navigation and search.
site_name: Seedbed
docs_dir: !ENV SITE_PAGES
use_directory_urls: false
hooks: [hooks.py]
plugins: []
extra_css: [site.css]
extra: {generator: false}
theme:
  name: material
  font: false
  palette: {primary: teal, accent: teal}
