# Runs the conformance suite in GitHub Actions. Copy this file to .github/workflows/conformance.yml in your plug-in's repository.
# Set the repository variable MATRIARCH_DISTRIBUTION to the URL of the Matriarch distribution (tar.gz) that you build against.
# To make that archive from Matriarch's sources: dev/build && tar -C distribution/target -czf matriarch.tar.gz matriarch
name: conformance
on:
  push:
  pull_request:
  schedule:
    - cron: '17 3 * * *'
jobs:
  kit:
    runs-on: ubuntu-24.04
    timeout-minutes: 40
    env:
      MATRIARCH_DISTRIBUTION: ${{ vars.MATRIARCH_DISTRIBUTION }}
      # Run few random histories on a push, and many in the nightly run.
      HISTORIES: ${{ github.event_name == 'schedule' && '500' || '40' }}
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: '25'
          cache: maven
      - name: Install the DCS
        run: |
          # Install the DCS server that the test starts. Adapt this line: it installs PostgreSQL for the SQL example.
          command -v pg_ctlcluster || sudo apt-get install -y --no-install-recommends postgresql
      - name: Unpack the distribution
        run: |
          mkdir -p target/matriarch
          curl --fail --silent --show-error --location "$MATRIARCH_DISTRIBUTION" | tar -xz --strip-components=1 -C target/matriarch
      - name: Run the conformance suite
        run: |
          mvn -B verify -Dmatriarch.repository="file://$PWD/target/matriarch/repo" -Dconformance.histories="$HISTORIES"
      - name: Check that Matriarch loads the plug-in
        run: |
          cp -r target/plugin "target/matriarch/plugins/$(basename "$PWD")"
          target/matriarch/bin/matriarch run --validate-config member.yml
      - name: Upload the report
        if: always()
        uses: actions/upload-artifact@v7
        with:
          name: conformance
          path: target/conformance/
