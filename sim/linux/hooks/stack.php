<?php
// SPDX-License-Identifier: Apache-2.0
// Returns the stack of the request that has just sent.

return (static function (): string {
    $calls = debug_backtrace(DEBUG_BACKTRACE_IGNORE_ARGS);
    $text = '';
    foreach ($calls as $i => $call) {
        if (!in_array($call['file'] ?? '', ['', __FILE__], true)) {
            $name = $calls[$i + 1]['function'] ?? '{main}';
            $text .= ($call['file'] ?? '') . "\t" . ($call['line'] ?? 0) . "\t$name\n";
        }
    }
    return $text;
})();
