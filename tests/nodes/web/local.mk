# SPDX-License-Identifier: Apache-2.0
UNIT_TESTS += %D%/test_web_request
SHELL_TESTS += %D%/test_http_module.sh
EXTRA_DIST += %D%/broker-http.yaml
