# A night of nightly.json on four runners. Copy this file to .github/workflows/, and set the
# repository variable CLEAVE_REPOSITORY to the OWNER/NAME that has Cleave's sources. The nightly.json
# beside it has fixed tests, and a search in which each runner tries other runs.
# It passes actionlint. It has not run on GitHub.
name: Cleave nightly
on:
  schedule:
    - cron: '17 1 * * *'
  workflow_dispatch:
permissions:
  contents: read
concurrency: cleave-nightly
defaults:
  run:
    shell: bash

jobs:
  package:
    runs-on: ubuntu-24.04
    steps:
      - id: sources
        uses: actions/checkout@v5
        with:
          repository: ${{ vars.CLEAVE_REPOSITORY || github.repository }}
      - id: cache
        uses: actions/cache@v5
        with:
          path: build/packages/*.deb
          key: cleave-package-${{ steps.sources.outputs.commit }}
      - if: steps.cache.outputs.cache-hit != 'true'
        run: |
          # The runner comes with it, and it conflicts with libmariadb-dev. Cleave removes nothing.
          sudo apt-get update
          sudo apt-get remove -y libmysqlclient-dev
          ./cleave package
      - uses: actions/upload-artifact@v6
        with: {name: package, path: build/packages/*.deb, retention-days: 3, overwrite: true}

  shard:
    needs: package
    runs-on: ubuntu-24.04
    timeout-minutes: 330
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4]
    env:
      SHARD: ${{ matrix.shard }}
    steps:
      - uses: actions/checkout@v5
        with: {fetch-depth: 300}  # so that a new failure can name its commits
      - uses: actions/download-artifact@v7
        with: {name: package}
      - name: Install Cleave and the stores
        run: |
          sudo apt-get update
          sudo apt-get install -y ./cleave_*.deb
          cleave install etcd  # or build your own store here
      - name: Allow user namespaces, which Ubuntu's AppArmor restricts
        run: |
          sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
          cleave doctor
      - name: Run the shard
        # Verdicts (1 and 2) are left to the merge, which sees all runs of a test.
        run: |
          cleave suite nightly.json --jobs 2 --budget 5h --seed "$GITHUB_RUN_ID" \
            --shard "$SHARD/${{ strategy.job-total }}" --output "shards/$SHARD" || [ $? -le 2 ]
      - name: Pack it, because servers leave files that an artifact cannot hold
        if: always()
        run: tar -cf "shard-$SHARD.tar" shards
      - uses: actions/upload-artifact@v6
        if: always()
        with:
          name: shard-${{ matrix.shard }}
          path: shard-*.tar
          retention-days: 7
          overwrite: true

  night:
    needs: [package, shard]
    if: ${{ !cancelled() && needs.package.result == 'success' }}
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/download-artifact@v7
        with: {name: package}
      - uses: actions/download-artifact@v7
        with: {pattern: shard-*, merge-multiple: true}
      - run: sudo apt-get update && sudo apt-get install -y ./cleave_*.deb
      - name: Fetch the results of earlier nights
        uses: actions/cache/restore@v5
        with:
          path: earlier
          key: cleave-nights-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: cleave-nights-
      - name: Merge, and compare with the last night
        run: |
          for shard in shard-*.tar; do tar -xf "$shard"; done
          mkdir -p earlier
          rm -rf "earlier/$GITHUB_RUN_ID"  # of an earlier attempt
          last=$(find earlier -mindepth 1 -maxdepth 1 | sort -V | tail -n 1)
          cleave suite merge shards/* --output night ${last:+--against "$last"}
      - name: Draw the trend
        if: ${{ !cancelled() && hashFiles('night/summary.md') != '' }}
        run: |
          install -D -m 644 -t "earlier/$GITHUB_RUN_ID" night/night.json night/runs.jsonl
          cleave trend night earlier/* --output night/trend.html
      - uses: actions/cache/save@v5
        if: ${{ !cancelled() && hashFiles('night/summary.md') != '' }}
        with:
          path: earlier
          key: cleave-nights-${{ github.run_id }}-${{ github.run_attempt }}
      - name: Keep the JUnit file by itself, for tools that read test results
        uses: actions/upload-artifact@v6
        if: ${{ !cancelled() && hashFiles('night/junit.xml') != '' }}
        with: {name: junit, path: night/junit.xml, overwrite: true}
      - id: night
        uses: actions/upload-artifact@v6
        if: ${{ !cancelled() }}
        with:
          name: night
          overwrite: true
          path: night
      - name: Write the job summary
        if: ${{ !cancelled() && hashFiles('night/summary.md') != '' }}
        env:
          ARTIFACT: ${{ steps.night.outputs.artifact-url }}
        run: |
          {
            cat night/summary.md
            echo
            echo "[Download the night]($ARTIFACT) for its reports, index.html and trend.html."
          } >>"$GITHUB_STEP_SUMMARY"
