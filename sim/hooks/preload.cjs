// SPDX-License-Identifier: Apache-2.0
// Every Node.js of the tests loads this file first.
'use strict';
