#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Results with values of a private .env are private. Encoded secrets are masked.
set -eu
. "${srcdir:-.}/tests/sim/linux/compose/containers.sh"
umask 022

# MODE PATH...
has_mode() {
    mode=$1; shift
    for path; do
        [ "$(stat -c %a "$path")" = "$mode" ] || fail "$path has not the mode $mode"
    done
}

mkdir shop && cd shop
python3 - <<'END'
import base64, json, urllib.parse as url
key = 'q/ü &"😀%>>>?~zebra'
raw = key.encode()
forms = [url.quote(key), url.quote_plus(key).lower(), raw.hex(), raw.hex().upper(),
         json.dumps(key).replace("/", "\\/").replace("&", "\\u0026"), json.dumps(json.dumps(key)),
         "p@ss-zebra", "zebra-query", "amqp://u:zebra@mq", base64.b64encode(b"u:letmein").decode()]
for user in b"", b":", b"u:":
    forms += [code(user + raw + b"!").decode() for code in (base64.b64encode, base64.urlsafe_b64encode)]
forms.append("".join(chr(byte) if byte < 127 else " " for byte in raw))
open(".env", "wb").write(b"KEY='" + raw + b"'\n")
open("forms", "w").write("".join(f"form {form}\n" for form in forms))
open("parts", "w").write("zebra\n" + "".join(form[-14:-4] + "\n" for form in forms[2:4] + forms[9:]))
END
echo A=1 >more.env
cat >compose.yaml <<'END'
services:
  app: {image: "box:1", command: sleep 999, init: true, restart: always, env_file: more.env}
  tests:
    image: box:1
    command: sh -c 'echo 1..1; echo not ok 1 - $$(grep -e amqp -e %2 -e u0026 /forms); cat /forms'
    volumes: ["./forms:/forms:ro"]
    environment: {API_KEY: $KEY, DB_PASS: letmein, A: "pg://u:p%40ss-zebra@db", B: "http://app/?api_key=zebra-query"}
END
expect 1 "$seedbed" run --tests tests --out public
expect 0 "$seedbed" pack public
! grep private "$folder/stderr" || fail "a public archive is called private"
has_mode 755 public
has_mode 644 public.tar.gz

chmod 640 more.env
expect 1 "$seedbed" run --tests tests --out run
chmod 644 more.env
chmod 600 .env
expect 1 "$seedbed" sweep --tests tests --jobs 1 --repeat 1 --out sweep --junit sweep.xml
cp "$folder/stdout" said
"$seedbed" test --tests tests --jobs 1 --repeat 0 --out test --junit test.xml >>said || :
expect 0 "$seedbed" report run
[ "$(grep -o 'form [^ ]*\*\*\*' run/report.html | wc -l)" -ge 16 ] || fail "the page lacks the forms"
expect 1 grep -oFf parts said ./*.xml run/report.html test/report.html sweep/summary.json test/summary.json
expect 0 python3 -m json.tool sweep/summary.json

# From here on, only the folders tell that the values are private.
chmod 644 .env
expect 1 "$seedbed" merge merged sweep
expect 1 "$seedbed" retest run --jobs 1 --repeat 1 --out again
expect 0 "$seedbed" shrink run --jobs 1 --out small
expect 1 "$seedbed" run run/scenario.yaml --out second
expect 0 "$seedbed" pack run --with-secrets
grep -q 'run.tar.gz is private' "$folder/stderr" || fail "pack is silent"
has_mode 600 run.tar.gz
chmod 644 run.tar.gz
expect 1 "$seedbed" replay run.tar.gz
has_mode 700 run sweep sweep/failures/* test merged merged/failures/* small second out/unpacked/*/run
find again -perm 700 -prune -o -type f -print0 | xargs -0r grep -l zebra >"$folder/open" || :
[ ! -s "$folder/open" ] || fail "others can read $(cat "$folder/open")"
