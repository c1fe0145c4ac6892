using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using MiniKube.Cli.Mk.Commands.Verbs.Diffing;
using MiniKube.Machinery.Api.Patch;

namespace MiniKube.Mk.Tests.Diffing;

[Collection(ApiCommandTests.Collection)]
public sealed partial class ManifestDiffTests : ApiCommandTests
{
    private const string Live = """
        {"apiVersion": "v1", "kind": "Secret", "data": {"a": "b2xk", "b": "b2xk"},
         "metadata": {"name": "s", "namespace": "default", "resourceVersion": "7", "annotations": {"k": "v"}, "managedFields": [{}]}}
        """;

    private readonly string _file = Path.GetTempFileName();
    private readonly Dictionary<string, string?> _variables = [];

    public override ValueTask DisposeAsync()
    {
        File.Delete(_file);
        foreach (var (name, value) in _variables) Environment.SetEnvironmentVariable(name, value);
        return base.DisposeAsync();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Changes_are_shown_alike_with_and_without_the_program_diff(bool hasDiff)
    {
        if (!hasDiff) Set("PATH", "");
        var (exitCode, output, _) = await DiffAsync("s", "{b: bmV3, c: bmV3}");
        Assert.Equal(1, exitCode);
        Assert.Equal(
            """
            diff -u -N LIVE/v1.Secret.default.s MERGED/v1.Secret.default.s
            --- LIVE/v1.Secret.default.s
            +++ MERGED/v1.Secret.default.s
            @@ -1,7 +1,8 @@
             apiVersion: v1
             data:
               a: '***'
            -  b: '*** (before)'
            +  b: '*** (after)'
            +  c: '***'
             kind: Secret
             metadata:
               annotations:

            """,
            Time().Replace(Folder().Replace(output, "$1"), ""));
        Assert.All(Folder().Matches(output), folder => Assert.False(Directory.Exists(folder.Value)));
    }

    [Theory]
    [InlineData("s", "", "PATCH /s?dryRun=All&fieldManager=kubectl-client-side-apply")]
    [InlineData("new", "--field-manager=me", "POST ?dryRun=All&fieldManager=me")]
    [InlineData("s", "--server-side --force-conflicts", "PATCH /s?dryRun=All&fieldManager=kubectl&force=true")]
    public async Task The_only_write_is_a_dry_run(string name, string flags, string request)
    {
        Assert.Contains("+  b: bmV3\n", (await DiffAsync(name, "{b: bmV3}", flags + " --show-secrets")).Output, StringComparison.Ordinal);
        var sent = Assert.Single(Changes());
        Assert.Equal(request, $"{sent.Method} {sent.Path["/api/v1/namespaces/default/secrets".Length..]}");
        Assert.DoesNotContain("last-applied", sent.Body, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("{a: b2xk}", "")]
    [InlineData("{a: bmV3}", "-l app=other")]
    public async Task Without_a_difference_nothing_is_printed(string data, string flags) =>
        Assert.Equal((0, "", ""), await DiffAsync("s", data, flags));

    [Theory]
    [InlineData("--force-conflicts", "error: --force-conflicts only works with --server-side\n")]
    [InlineData("--from 5m", "error: --from cannot be used with -f\n")]
    [InlineData("-A", "error: --all-namespaces cannot be used with -f\n")]
    [InlineData("pods", "error: Unexpected args: [pods]\nSee 'mk diff -h' for help and examples\n")]
    [InlineData("--as nobody", "Error from server (Forbidden): denied\n")]
    public async Task Errors_have_the_exit_code_2(string flags, string message) =>
        Assert.Equal((2, "", message), await DiffAsync("s", "{b: bmV3}", flags));

    [Theory]
    [InlineData("true", 0, "")]
    [InlineData("false", 1, "")]
    [InlineData("no-such-program -u", 2, "error: failed to run \"no-such-program\": executable file not found in $PATH\n")]
    public async Task Another_program_can_compare_the_folders(string program, int exitCode, string error)
    {
        Set("KUBECTL_EXTERNAL_DIFF", program);
        Assert.Equal((exitCode, "", error), await DiffAsync("s", "{b: bmV3}"));
    }

    [Theory]
    [InlineData("", "a", "@@ -0,0 +1 @@|+a|")]
    [InlineData("ab", "", "@@ -1,2 +0,0 @@|-a|-b|")]
    [InlineData("abcdefgh", "XbcdefgY", "@@ -1,8 +1,8 @@|-a|+X| b| c| d| e| f| g|-h|+Y|")]
    [InlineData("abcdefghi", "bcdefghY", "@@ -1,4 +1,3 @@|-a| b| c| d|@@ -6,4 +5,4 @@| f| g| h|-i|+Y|")]
    public void Hunks_are_those_of_GNU_diff(string before, string after, string expected)
    {
        static string Lines(string letters) => string.Concat(letters.Select(letter => $"{letter}\n"));
        Assert.Equal(expected, UnifiedDiff.Hunks(Lines(before), Lines(after)).Replace('\n', '|'));
    }

    private void Set(string name, string value)
    {
        _variables[name] = Environment.GetEnvironmentVariable(name);
        Environment.SetEnvironmentVariable(name, value);
    }

    private async Task<(int ExitCode, string Output, string Error)> DiffAsync(string name, string data, string flags = "")
    {
        await File.WriteAllTextAsync(_file, $"apiVersion: v1\nkind: Secret\nmetadata:\n  name: {name}\ndata: {data}\n");
        ServeKind("", "Secret", new() { ["s"] = Live });
        var others = Api.Handler;
        Api.Handler = (http, body) => (http.Request.Method, http.Request.Path.Value!.Split('/')[^1]) switch
        {
            (_, "s") when http.Request.Headers.ContainsKey("Impersonate-User") => FakeApi.StatusAsync(http, 403, "Forbidden", "denied"),
            ("GET", "new") => FakeApi.StatusAsync(http, 404, "NotFound", "not found"),
            ("POST", _) => FakeApi.JsonAsync(http, body),
            ("PATCH", _) => FakeApi.JsonAsync(http,
                MergePatch.Apply(JsonNode.Parse(Live)!.AsObject(), JsonNode.Parse(body)!.AsObject()).ToJsonString()),
            _ => others(http, body),
        };
        return await RunAsync(["diff", "-f", _file, .. flags.Split(' ', StringSplitOptions.RemoveEmptyEntries)]);
    }

    [GeneratedRegex(@"/\S*/(LIVE|MERGED)-\w+")]
    private static partial Regex Folder();

    [GeneratedRegex(@"\t\d{4}-\d\d-\d\d \d\d:\d\d:\d\d\.\d{9} [+-]\d{4}")]
    private static partial Regex Time();
}
