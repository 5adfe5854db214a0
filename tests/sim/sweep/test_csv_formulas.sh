#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# A user's text in a CSV file is no formula, and pictures show it unchanged.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"

cd "$folder"
has() {
    grep -q -e "$2" "$1" || fail "$1 lacks $2: $(head -c 2000 "$1")"
}
cat >t.yaml <<'END'
duration: 1 s
nodes: {count: 1, script: 'metric("size", #tostring(config.x))', config: {x: 1, y: 1}}
question: {vary: {nodes.config.x: [-1+2, -5]}, want: lowest size, seeds: 8}
expect: {may_idle: [nodes.config.y]}
END
expect 0 "$seedbed" ask t.yaml --out asked
has asked/answer.csv "^\"\",\"'-1+2\","
has asked/answer.csv '^"","-5",'

if available gnuplot; then
    expect 0 "$seedbed" sweep t.yaml --seeds 1..1 --out grid \
        --vary nodes.config.x=-a,b --vary nodes.config.y==c,d
    expect 0 "$seedbed" plot grid -m size
    has grid/heat-size.csv ",\"'-a\",\"'=c\","
    has grid/heat-size.svg '>-a<'
    has grid/heat-size.svg '>=c<'
fi

mkdir nights
touch nights/history.tsv
expect 0 "$seedbed" sweep t.yaml --seeds 1..1 --out nights/=night/t
echo @commit >nights/=night/commit
expect 0 "$seedbed" trend nights
expect 0 "$seedbed" trend nights
[ "$(sed 1d nights/history.tsv | cut -f 1,4)" = "'=night	'@commit" ] || fail "$(cat nights/history.tsv)"

printf '%s\n' name,submit,run,cpus =1+2,0,1,1 >jobs.csv
expect 0 "$seedbed" run "$scenarios/jobs-trace.yaml" --out jobs --set duration=1min \
    --set clients.0.input_file=jobs.csv
has jobs/jobs.csv "^'=1+2,"
