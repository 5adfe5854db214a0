# SPDX-License-Identifier: Apache-2.0
# Turns the summary.json of a test into annotations for GitHub.
def text: gsub("%"; "%25") | gsub("\r"; "%0D") | gsub("\n"; "%0A");
def property: text | gsub(":"; "%3A") | gsub(","; "%2C");
.strict as $strict | .findings[] | select(.known == "" and .source.path)
| "::\(if .level == "bug" or ($strict and .fails != false) then "error" elif (.rough // "") != "" then "notice" else "warning" end) file=\(.source.path | property),"
  + "line=\(.source.line),title=Seedbed \(.level)::\(.what + "\n" + .cause | text)"
