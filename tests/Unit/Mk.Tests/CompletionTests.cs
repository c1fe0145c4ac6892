using System.Diagnostics;
using MiniKube.Cli.Mk.Commands;
using MiniKube.Cli.Mk.Commands.Completion;
using MiniKube.Cli.Mk.Kinds;

namespace MiniKube.Mk.Tests;

[Collection(ApiCommandTests.Collection)]
public sealed class CompletionTests : ApiCommandTests
{
    [Theory]
    [InlineData("port", "port-forward")]
    [InlineData("-n get rollout u", "undo")]
    [InlineData("help sto", "stop store")]
    [InlineData("get pods --all-n", "--all-namespaces")]
    [InlineData("get pods -o y", "yaml")]
    [InlineData("patch --type=m", "merge")]
    [InlineData("completion ", "bash fish zsh")]
    [InlineData("exec web -- -", "")]
    [InlineData("get --bogus=", "")]
    public void Commands_flags_and_values_are_completed(string typed, string expected)
    {
        var line = PartialLine.Parse(CommandTree.Build(TimeProvider.System, MkKinds.Table), typed.Split(' '));
        var words = line.Candidates().Select(c => c.Word).Where(w => w.StartsWith(line.Current, StringComparison.Ordinal));
        Assert.Equal(expected, string.Join(' ', words.Order(StringComparer.Ordinal)));
    }

    [Theory]
    [InlineData("get conf", "configmaps\n")]
    [InlineData("-n other edit configmaps w", "web\n")]
    [InlineData("-n other describe configmaps/", "configmaps/db\nconfigmaps/web\n")]
    [InlineData("get configmaps ", "")] // refused by the server
    [InlineData("get --context=", "--context=a\n")]
    [InlineData("explore --scenario s -- bin/", ":files\n")]
    [InlineData("apply -f ", ":files\n")]
    public async Task Kinds_and_names_come_from_the_cluster(string typed, string expected)
    {
        ServeConfigMaps(http => http.Request.Path == "/api/v1/namespaces/other/configmaps"
            ? FakeApi.JsonAsync(http, """{"items": [{"metadata": {"name": "web"}}, {"metadata": {"name": "db"}}]}""")
            : FakeApi.StatusAsync(http, 403, "Forbidden", "no"));
        Assert.Equal((0, expected, ""), await RunExactlyAsync(["__complete", KubeconfigFlag, .. typed.Split(' ')]));
    }

    [Fact]
    public async Task The_script_for_bash_completes_a_value_after_an_equals_sign()
    {
        const string Script = """
            source <("$1" completion bash); COMP_LINE="$1 get pods --output=ya"; COMP_POINT=${#COMP_LINE}; _mk; echo "${COMPREPLY[@]}"
            """;
        using var bash = Process.Start(
            new ProcessStartInfo("/bin/bash", ["-c", Script, "bash", "./mk"])
            {
                RedirectStandardOutput = true,
                WorkingDirectory = TestedPrograms.Folder,
            })!;
        Assert.Equal("yaml\n", await bash.StandardOutput.ReadToEndAsync());
    }
}
