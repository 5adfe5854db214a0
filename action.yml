# SPDX-License-Identifier: Apache-2.0
# Inputs reach the commands only through variables, so they stay text.
name: Seedbed
description: Runs the tests of a Compose project under faults. Pull and build its images first.
inputs:
  arguments:
    description: The words after `seedbed test`, without --out. Quotes group words; nothing is expanded.
    default: ""
  working-directory:
    description: The folder of the Compose file.
    default: .
  tarball:
    description: The path of Seedbed's tarball. By default, it comes from the release of this action's version.
    default: ""
  artifact:
    description: The name of the uploaded page and failures. Each job of a workflow needs its own.
    default: seedbed
  pack-images:
    description: If true, each uploaded failure includes its images.
    default: "false"
runs:
  using: composite
  steps:
    - id: install
      shell: bash
      env:
        TARBALL: ${{ inputs.tarball }}
        GH_REPO: ${{ github.action_repository || github.repository }}
        GH_TOKEN: ${{ github.token }}
      run: |
        folder=$(mktemp -d "$RUNNER_TEMP/seedbed.XXXXXX")
        if [ -z "$TARBALL" ]; then
          version=$(sed -n '1s/.*(\(.*\)).*/\1/p' "$GITHUB_ACTION_PATH/debian/changelog")
          TARBALL=$folder/seedbed-$version-x86_64.tar.gz
          gh release download "v$version" --pattern "${TARBALL##*/}" --dir "$folder" ||
            { echo "::error::Cannot download the release v$version of $GH_REPO; set the input tarball"; exit 254; }
        fi
        tar -xz -C "$folder" --strip-components=1 <"$TARBALL"
        "$folder/bin/seedbed" --version
        echo "$folder/bin" >>"$GITHUB_PATH"
        # Containers may leave folders that the runner cannot read.
        files=$({ find . -type f \( -name '*compose*.y*ml' -o -name 'Dockerfile*' \) \
          -exec sha256sum {} + 2>/dev/null || true; } | sort | sha256sum)
        printf '%s\n' "folder=$folder" "images=$(date -u +%G-%V)-${files%% *}" \
          "cache=${XDG_CACHE_HOME:-$HOME/.cache}/seedbed" >>"$GITHUB_OUTPUT"
    # The rest of Seedbed's cache has copies of the project's files.
    - id: cache
      uses: actions/cache/restore@v6
      with:
        path: ${{ steps.install.outputs.cache }}/images
        key: ${{ inputs.artifact }}-images-${{ steps.install.outputs.images }}
        # Branches begin anew each week, so unused images do not pile up.
        restore-keys: ${{ github.head_ref && format('{0}-images-', inputs.artifact) || '' }}
    - id: record
      uses: actions/cache/restore@v6
      with:
        path: ${{ steps.install.outputs.cache }}/records
        key: ${{ inputs.artifact }}-record-${{ github.run_id }}-${{ github.run_attempt }}
        restore-keys: ${{ inputs.artifact }}-record-
    - id: test
      shell: bash
      working-directory: ${{ inputs.working-directory }}
      env:
        words: ${{ inputs.arguments }}
        images: ${{ inputs.pack-images }}
        folder: ${{ steps.install.outputs.folder }}
      run: |
        export -n words images folder
        xargs -r printf '%s\0' <<<"$words" >"$folder/words"
        mapfile -d '' arguments <"$folder/words"
        # The runner must not obey lines that the tests have printed.
        echo "::stop-commands::${token:=$SRANDOM$SRANDOM}"
        trap 'echo "::$token::"' EXIT
        seedbed test --seed "$GITHUB_SHA" --out "$folder/test" "${arguments[@]}" 2>&1 |
          tee "$folder/said" || status=$?
        printf '## Seedbed\n\n' >>"$GITHUB_STEP_SUMMARY"
        head -c 100000 "$folder/said" | tr -d '\r' | sed 's/^/    /' >>"$GITHUB_STEP_SUMMARY"
        if [ -d "$folder/test" ]; then
          [ "$images" = true ] || images=
          seedbed pack "$folder/test" --out "$folder/failures" ${images:+--images} || : "${status:=$?}"
        fi
        [ ! -f "$folder/test/report.html" ] || install -Dm600 -t "$folder/failures" "$folder/test/report.html"
        echo "::$token::" && trap - EXIT
        [ ! -f "$folder/test/summary.json" ] ||
          jq -rf "$GITHUB_ACTION_PATH/packaging/annotations.jq" "$folder/test/summary.json" || :
        exit "${status:-0}"
    - if: always() && steps.test.outcome != 'skipped'
      uses: actions/upload-artifact@v7
      with:
        name: ${{ inputs.artifact }}
        path: ${{ steps.install.outputs.folder }}/failures
        if-no-files-found: ignore
    - if: always() && steps.test.outcome != 'skipped' && steps.cache.outputs.cache-hit != 'true'
      uses: actions/cache/save@v6
      with:
        path: ${{ steps.install.outputs.cache }}/images
        key: ${{ steps.cache.outputs.cache-primary-key }}
    # A pull request saves no record, so its requests are new on each push.
    - if: always() && steps.test.outcome != 'skipped' && github.head_ref == ''
      uses: actions/cache/save@v6
      with:
        path: ${{ steps.install.outputs.cache }}/records
        key: ${{ steps.record.outputs.cache-primary-key }}
