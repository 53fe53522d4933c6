# Reports the survivors of a new sample of mutants. A survivor is a gap in the tests and no regression, so only an error
# of the tool fails this job.
name: Mutants

on:
  schedule:
    - cron: "47 3 * * 0"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  sample:
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    container: swift:6.3-bookworm
    defaults:
      run:
        shell: bash
    steps:
      - run: apt-get update && apt-get install --yes --no-install-recommends make
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: make setup
      # make would not tell the status of a survivor, 1, from that of an error.
      - run: python3 scripts/mutants/main.py --sample=230 --seed="$GITHUB_RUN_NUMBER" >report || [ $? = 1 ]
      - run: |
          { echo '```' && cat report && echo '```'; } | tee --append "$GITHUB_STEP_SUMMARY"
