#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# A GitHub workflow in place of a Compose file, --setup and --entrypoint. This
# machine's programs stand in for images.
# shellcheck disable=SC2016  # the workflow and the tests' shell expand these
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
unset COMPOSE_FILE COMPOSE_PROFILES COMPOSE_PROJECT_NAME
disable_tools gnuplot docker podman skopeo
mkdir -p "$folder/app/.github/workflows"
cd "$folder/app"
ci=.github/workflows/ci.yml

refuses() {
    message=$1
    shift
    expect 254 "$seedbed" translate "$@"
    [ "$(wc -l <"$folder/stderr")" = 1 ] || fail "$*: not one line"
    grep -qe "$message" "$folder/stderr" || fail "$*: $(cat "$folder/stderr")"
}

cat >$ci <<'END'
on: {workflow_call: {inputs: {user: {default: ann}}}}
env: {WHO: "${{ inputs.user }}", LEVEL: top, TOKEN: "${{ secrets.TOKEN }}"}
jobs:
  lint: {steps: [{run: lint}]}
  boxed:
    container: {image: box, env: {HOST: db}}
    services: {db: {image: "db:${{ vars.TAG }}"}}
    steps: [{name: a b, run: make test, env: {A: one}}, {run: make test, env: {A: two}}]
  test:
    strategy:
      matrix:
        python: ["3.10", "3.11"]
        db: [{tag: 14}, {tag: 15}, {tag: 16}]
        exclude: [{db: {tag: 14}}]
        include: [{db: {tag: 15}, cache: redis}, {db: {tag: 17}}]
    env: {LEVEL: job, WORD: "${{ secrets.WORD || 'it''s' }}"}
    services:
      db:
        image: db:${{ matrix.db.tag }}
        env: {OWNER: "${{ env.WHO }}", PRICE: $5}
        ports: [5432/tcp]
        volumes: ["data:/data"]
        options: >-
          --health-cmd "ready -U $OWNER" --health-interval=3s --init
          -e MORE=1 --log-driver none
      old: {image: old, ports: ["5432:5432"]}
      cache: {image: "${{ matrix.cache }}"}
    steps:
      - {run: pip install pytest, env: {WRONG: 1}}
      - {run: pytest, if: matrix.db.tag == 17, env: {WRONG: 2}}
      - {run: pytest offline, if: matrix.db.tag == 16, env: {WRONG: 3}}
      - run: pytest
        if: ${{ !endsWith(matrix.db.tag, '7') }}
        env:
          PORT: ${{ job.services.db.ports['5432'] }}
          AGE: ${{ (matrix.db.tag != 15) && 'new' || 'old' }}
END
refuses 'one of: --job boxed, --job test$' -f $ci -- true
refuses 'found --job lint' -f $ci --job lint
refuses 'of: --matrix db.tag=15, --matrix db.tag=16, --matrix db.tag=17$' -f $ci --job test
refuses 'found --matrix db.tag=14' -f $ci --job test --matrix db.tag=14
expect 0 "$seedbed" translate -f $ci --job test --matrix db.tag=15 -- WHO=me true
for part in '"db:15"' '"redis"' 'OWNER: "ann"' 'PRICE: ".5"' 'MORE: "1"' 'ready -U .OWNER' 'interval: 3 s' \
    'init: true' '5433:5432/tcp' 'PORT: "5433"' 'AGE: "old"' 'LEVEL: "job"' "WORD: \"it's\"" 'WHO: "me"' \
    'GITHUB_JOB: .test' 'GITHUB_WORKSPACE: .*/app' 'RUNNER_OS: .Linux' 'RUNNER_ARCH: .X64' \
    ' CI: "true"' 'GITHUB_ACTIONS: "true"' "GITHUB_WORKFLOW: .$ci" 'secrets.TOKEN.*--log-driver'; do
    says "$part"
done
says '[ {]TOKEN: ""' && says_not WRONG
ln -s /bin/true pytest
expect 0 env PATH="$PWD" "$seedbed" translate $ci --job test --matrix db.tag=16 --matrix secrets.token=t -- pytest
says '[ {]TOKEN: "t"'
says 'AGE: "new"' && says_not '"cache"'
refuses 'add --matrix vars.TAG=VALUE' -f $ci --job boxed
refuses "--step 'a b', --step 'make test'" -f $ci --job boxed --matrix vars.TAG=1
expect 0 "$seedbed" translate -f $ci --job boxed --matrix vars.TAG=1 --step 'a b' -- true
says '"db:1"' && says 'A: "one"' && says 'HOST: "db"'
for job in 1 '{services: [a]}' '{services: {a: "${{ 1 +"}}' '{services: {a: {}}}' \
    '{services: {a: b}, env: [c]}' '{services: {a: {image: b, options: "\""}}}'; do
    echo "jobs: {a: $job}" >$ci
    refuses ci.yml:1: -f $ci -- true
done

cat >compose.yaml <<'END'
x-here: &here {image: none, volumes: [".:/srv:ro"], x-seedbed: {image: null}}
services:
  db: {<<: *here, command: /srv/serve, ports: ["7000:7000"]}
  api: {<<: *here, command: sleep 999, environment: {WHO: api}, restart: always}
  check: {<<: *here, command: /srv/add db end apitwoend, profiles: [test]}
  tool: {image: tool, entrypoint: usual, command: own, profiles: [tool]}
END
refuses 'only with a workflow' --job a
refuses 'only with --run' --entrypoint sh -- true
refuses 'only with tests' --setup api=true
refuses SERVICE=COMMAND --setup api -- true
refuses 'one of the services' --setup none=true -- true
expect 0 "$seedbed" translate --run tool --entrypoint 'tool "a: b"'
says '"a: b"' && says_not 'usual|own'

requires_commands
cat >serve <<'END'
#!/usr/bin/perl
sleep 5; socket(S, 2, 1, 0); bind(S, pack("Snx12", 2, 7000)) && listen(S, 9) or die;
while (accept(C, S)) { chomp($all .= <C>); print C "$all\n"; close C; }
END
cat >add <<'END'
#!/bin/bash
exec 3<>"/dev/tcp/$1/7000" && echo "$2" >&3 && grep -x "$3" <&3
END
chmod +x serve add
calm=--set=faults.nemesis=null
for way in '-- ./add localhost end apitwoend' '--tests check' '--exec api -- /srv/add db end apitwoend'; do
    # shellcheck disable=SC2086
    expect 0 "$seedbed" run $calm --no-out --setup 'api=/srv/add db $WHO api && sleep 70' \
        --setup 'check=sleep 70; /srv/add db two apitwo' $way
done
expect 1 "$seedbed" run $calm --no-out --setup api=false -- true
says setup

cat >$ci <<'END'
jobs:
  test:
    container: ${{ matrix.box }}
    strategy: {matrix: {box: ["", box]}}
    env: {HOST: "${{ matrix.box && 'db' || 'localhost' }}", WANT: wrong}
    services:
      db: {image: none, command: /srv/serve, ports: [7000], volumes: ["${{ github.workspace }}:/srv:ro"]}
END
echo 'services: {db: {x-seedbed: {image: null}}}' >here.yaml
set -- -f $ci -f here.yaml -- sh -c './add $HOST right $WANT'
expect 1 "$seedbed" run $calm --matrix box= "$@"
expect 0 "$seedbed" pack out/ci/1
expect 1 "$seedbed" replay out/ci/1.tar.gz
says '^the same'
expect 1 "$seedbed" retest --jobs 1 --repeat 1 out/ci/1
sed -i s/wrong/right/ $ci
expect 0 "$seedbed" retest --jobs 1 --repeat 1 out/ci/1
expect 0 "$seedbed" run $calm --matrix box=box "$@"
# A failed set-up shows its error, but no secret.
mkdir api && printf 'export A_KEY="zebra one" # mail\nB=zebra4567abcd\nC=plain\n' >api/.env.test
echo 'echo error: $(cat api/.env.test) "$1"; seq 9; exit 1' >setup
expect 1 "$seedbed" test -f $ci -f here.yaml -j1 -o test --junit test.xml --matrix box= \
    --matrix "secrets.HOOK=it's-zebra" -- sh setup "it's-zebra"
says '\| error: .*C=plain \*\*\*'
expect 1 grep -o '.\{30\}zebra' test.xml test/summary.json test/report.html test/findings/*/report.html
# GitHub would take a list of known failures beside the workflow for another one.
echo '[' >seedbed-known.yaml
expect 254 "$seedbed" run $calm --matrix box= "$@"
