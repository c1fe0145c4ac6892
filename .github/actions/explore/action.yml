# See docs/test/ci.md. The inputs reach the script through variables, so no shell interprets them.
name: mk explore
description: Searches for a Kubernetes operator's bugs, and keeps the reports

inputs:
  args:
    description: The arguments of mk explore, with the operator's program after --. Quotes group words, and nothing is expanded.
    required: true
  shard:
    description: I/N runs the I-th of N parts of the faults.
  accept:
    description: The file of known findings that do not fail the job, relative to the working directory.
  mk:
    description: The path of mk. The default is the mk on the PATH. Without one, the Action builds mk, which needs the .NET 11 SDK.
  working-directory:
    description: The folder in which the search runs.
    default: .
  output-dir:
    description: The folder for the reports, relative to the working directory. All of it is uploaded.
    default: mk-explore
  artifact-name:
    description: The name of the artifact with the reports. A shard adds -I-of-N to it.
    default: mk-explore

outputs:
  reports:
    description: The absolute path of the folder with report.html, junit.xml and findings.yaml.
    value: ${{ steps.search.outputs.reports }}
  exit-code:
    description: The exit code of mk explore, which is 0 without new findings, 1 with new findings, and 2 for bad input or no verdict.
    value: ${{ steps.search.outputs.exit-code }}

runs:
  using: composite
  steps:
    - id: search
      shell: bash
      working-directory: ${{ inputs.working-directory }}
      # With exec, the script gets the signal when the job is cancelled.
      run: exec "$GITHUB_ACTION_PATH/search"
      env:
        INPUT_ARGS: ${{ inputs.args }}
        INPUT_SHARD: ${{ inputs.shard }}
        INPUT_ACCEPT: ${{ inputs.accept }}
        INPUT_MK: ${{ inputs.mk }}
        INPUT_OUTPUT_DIR: ${{ inputs.output-dir }}
        INPUT_ARTIFACT_NAME: ${{ inputs.artifact-name }}
    - if: always() && steps.search.outputs.reports != ''
      uses: actions/upload-artifact@v7
      with:
        name: ${{ steps.search.outputs.artifact }}
        path: ${{ steps.search.outputs.reports }}
