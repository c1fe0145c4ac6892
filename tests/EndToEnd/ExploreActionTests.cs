using MiniKube.EndToEnd.Tests.Machine;

namespace MiniKube.EndToEnd.Tests;

/// <summary>The script of the GitHub Action, started with the command and the variables of its action.yml. It lies in a checkout whose
/// <c>mk</c> prints its arguments.</summary>
public sealed class ExploreActionTests : IAsyncLifetime
{
    /// <summary>Answers the ConfigMap with two Secrets, and skips the second if the first exists.</summary>
    private const string Operator = """
        #!/bin/sh
        create() { kubectl create secret generic "$1" --cache-dir=; }
        kubectl get --raw '/api/v1/namespaces/default/configmaps?watch=1&fieldSelector=metadata.name%3Da' |
          while read -r _; do create one && create two; done
        """;

    private static readonly string Action = $"{LocalClusterFixture.Root}/.github/actions/explore";

    private readonly string _folder = Directory.CreateTempSubdirectory("mk-action-").FullName;

    private string Summary => File.ReadAllText($"{_folder}/summary");

    private string[] Outputs => File.ReadAllLines($"{_folder}/outputs");

    public async ValueTask InitializeAsync() => (await Shell.RunAsync($$"""
        set -e; cd {{_folder}}; mkdir -p checkout/.github/actions bin work
        cp -r {{Action}} checkout/.github/actions
        for name in bash env dirname mktemp rm xargs printf realpath tr awk sed grep tail cat sleep; do
          ln -s "$(PATH=/usr/bin:/bin which $name)" bin
        done
        printf '%s\n' '#!/bin/sh' '[ "$1" != --version ] || exit "${BUILD:-0}"' 'printf "[%s]" "$@"; echo' 'eval "$THEN"' >checkout/mk
        chmod +x checkout/mk
        """)).MustSucceed();

    public async ValueTask DisposeAsync() => await Shell.RunAsync($"rm -rf {_folder}");

    [Fact]
    public async Task A_finding_fails_the_job_and_is_in_the_summary_and_the_reports()
    {
        await File.WriteAllTextAsync($"{_folder}/work/operator", Operator);
        await File.WriteAllTextAsync($"{_folder}/work/install.yaml", "{apiVersion: v1, kind: Namespace, metadata: {name: toy}}");
        await File.WriteAllTextAsync($"{_folder}/work/step.yaml", "{apiVersion: v1, kind: ConfigMap, metadata: {name: a}}");

        var result = await RunAsync("""
            -f install.yaml --scenario step.yaml --patience 2s --quiet-period 1s --timeout 5m
            --only 'crash after create secrets default/one' -- sh operator
            """, ("INPUT_MK", $"{TestedPrograms.Bundle}/mk"), ("PATH", Environment.GetEnvironmentVariable("PATH")!));

        Assert.Equal(1, result.MustSay("1 finding in 1 run").MustSay("without faults: passed").ExitCode);
        Assert.StartsWith("## mk explore: there are findings\n", Summary, StringComparison.Ordinal);
        Assert.Contains("\n    Finding 1: crash after create secrets default/one\n", Summary, StringComparison.Ordinal);
        Assert.Contains("the artifact `mk-explore`", Summary, StringComparison.Ordinal);
        Assert.Equal([$"reports={_folder}/work/mk-explore", "artifact=mk-explore", "exit-code=1"], Outputs);
        Assert.Contains("<failure", await File.ReadAllTextAsync($"{_folder}/work/mk-explore/junit.xml"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Arguments_are_split_but_not_expanded_and_a_shard_has_its_own_artifact()
    {
        var result = await RunAsync("--only 'crash *' \\\n --check \"a; b\"\n-- $(id) $HOME * '' --shard", ("INPUT_SHARD", "2/4"));

        result.MustSucceed()
            .MustSay("[explore][--shard=2/4][--output-dir=mk-explore][--only][crash *][--check][a; b][--][$(id)][$HOME][*][][--shard]");
        Assert.Contains("artifact=mk-explore-2-of-4", Outputs);
        Assert.StartsWith("## mk explore: no findings\n", Summary, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Accepted_findings_do_not_fail_the_job_and_warnings_are_annotated()
    {
        var result = await RunAsync("-- op", ("INPUT_ACCEPT", "known bugs.yaml"), ("THEN", @"printf 'Accepted findings:\nWarnings:\n'"));

        result.MustSucceed().MustSay("[--accept=known bugs.yaml][--][op]").MustSay("::warning title=mk explore::");
        Assert.StartsWith("## mk explore: no new findings\n", Summary, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_mk_on_the_path_is_used_instead_of_building_one()
    {
        File.CreateSymbolicLink($"{_folder}/bin/mk", "/bin/echo");
        (await RunAsync("-- op", ("BUILD", "1"))).MustSucceed().MustSay("explore --output-dir=mk-explore -- op");
    }

    [Theory]
    [InlineData("INPUT_ARGS", " ", "args is required")]
    [InlineData("INPUT_ARGS", "--only 'crash", "unmatched quote")]
    [InlineData("INPUT_ARGS", "--output-dir=x -- op", "use the input output-dir")]
    [InlineData("INPUT_SHARD", "2", "must be I/N")]
    [InlineData("INPUT_OUTPUT_DIR", "..", "a folder of its own")]
    [InlineData("INPUT_ARTIFACT_NAME", "a\nreports=b", "must be one line")]
    [InlineData("INPUT_MK", "./absent", "not an executable file")]
    [InlineData("BUILD", "1", "cannot be built")]
    public async Task A_search_that_cannot_begin_says_why_and_uploads_nothing(string variable, string value, string message)
    {
        Assert.Equal(2, (await RunAsync("-- op", (variable, value))).MustSay(message).ExitCode);
        Assert.Contains(message, Summary, StringComparison.Ordinal);
        Assert.Equal("exit-code=2", Assert.Single(Outputs));
    }

    [Fact]
    public async Task An_error_is_in_the_summary_as_text_and_the_summary_stays_small()
    {
        var result = await RunAsync("-- op",
            ("THEN", @"printf 'error: it says\r# <b>\n::error::x\n' >&2; printf '%099999d\n' 1 2 3 4 5 6 7 8 9 10 11; exit 2"));

        Assert.Equal(2, result.ExitCode);
        Assert.Matches(@"(?s)::stop-commands::(\S+)\n.*\n::error::x\n.*\n::\1::\n", result.Output);
        Assert.StartsWith("## mk explore: the search has no verdict\n\n    error: it says\n    # <b>\n", Summary, StringComparison.Ordinal);
        Assert.InRange(Summary.Length, 0, 1 << 20);
        Assert.Contains($"reports={_folder}/work/mk-explore", Outputs);
    }

    [Fact]
    public async Task A_cancelled_job_waits_for_the_search_to_finish_its_reports()
    {
        // The progress appears once the script is ready for signals.
        var result = await RunAsync("-- op", ("THEN", $"""
            trap 'sleep 0.5; echo finished runs; exit 130' TERM; echo running >&2
            until grep -q running {_folder}/log; do sleep 0.1; done; kill $PPID; while :; do sleep 0.1; done
            """));

        Assert.Equal(130, result.ExitCode);
        Assert.Matches("(?s)^## mk explore: the search was interrupted\n.*finished runs", Summary);
    }

    private async Task<ToolResult> RunAsync(string arguments, params (string Name, string Value)[] variables)
    {
        var lines = (await File.ReadAllLinesAsync($"{Action}/action.yml")).Select(line => line.Trim().Split(": ", 2)).ToList();
        var environment = lines.Where(line => line[0].StartsWith("INPUT_", StringComparison.Ordinal))
            .ToDictionary(line => line[0], _ => "", StringComparer.Ordinal);
        Assert.All(variables.Where(variable => variable.Name.StartsWith("INPUT_", StringComparison.Ordinal)),
            variable => Assert.Contains(variable.Name, environment.Keys, StringComparer.Ordinal));
        environment["INPUT_ARGS"] = arguments;
        environment["STEP"] = lines.Single(line => line[0] == "run")[1];
        environment["GITHUB_ACTION_PATH"] = $"{_folder}/checkout/.github/actions/explore";
        environment["GITHUB_OUTPUT"] = $"{_folder}/outputs";
        environment["GITHUB_STEP_SUMMARY"] = $"{_folder}/summary";
        environment["PATH"] = $"{_folder}/bin";
        foreach (var (name, value) in variables) environment[name] = value;
        return await Shell.RunAsync("""
            cd "${GITHUB_OUTPUT%/*}/work"; bash --noprofile --norc -eo pipefail -c "$STEP" >../log
            code=$?; cat ../log; exit $code
            """, environment, Shell.BuildTimeout);
    }
}
