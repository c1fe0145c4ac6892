using System.Text.RegularExpressions;

namespace MiniKube.Mk.Tests;

/// <summary><c>mk edit</c>, with <c>sed</c> as the editor.</summary>
[Collection(ApiCommandTests.Collection)]
public sealed partial class EditTests : ApiCommandTests
{
    private const string Web = """
        {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "web", "resourceVersion": "5", "managedFields": [{"manager": "x"}]},
         "data": {"a": "old", "b": "gone", "script": "# comment\nls\n"}}
        """;

    private const string Invalid = """
        {"kind": "Status", "status": "Failure", "reason": "Invalid", "code": 422, "message": "invalid",
         "details": {"causes": [{"field": "data.a", "message": "too new"}]}}
        """;

    [Theory]
    [InlineData("s/old/new/; /gone/d", """{"data":{"a":"new","b":null}}""")]
    [InlineData("s/# comment/# remark/", """{"data":{"script":"# remark\nls\n"}}""")]
    public async Task Only_the_changes_are_sent(string script, string patch)
    {
        Assert.Equal((0, "configmap/web edited\n", ""), await EditAsync(script));
        Assert.Equal(patch, Assert.Single(Changes()).Body);
    }

    [Theory]
    [InlineData("s/Please/Do/", "Edit cancelled, no changes made.\n")]
    [InlineData("d", "Edit cancelled, saved file was empty.\n")]
    public async Task An_edit_can_be_cancelled(string script, string message)
    {
        Assert.Equal((0, "", message), await EditAsync(script));
        Assert.Empty(Changes());
    }

    [Fact]
    public async Task The_editor_is_reopened_with_the_reasons_of_the_server()
    {
        var result = await EditAsync("/^# . data.a: too new/,$ s/: new/: fine/; s/old/new/");
        Assert.Equal((0, "configmap/web edited\n", "error: configmaps \"web\" is invalid\n"), result);
        Assert.Equal("""{"data":{"a":"fine"}}""", Changes()[^1].Body);
    }

    [Theory]
    [InlineData("s/: old/: [mine/", "Edit cancelled, no valid changes were saved.")]
    [InlineData("s/name: web/name: mine/", "At least one of apiVersion, kind and name was changed")]
    public async Task Changes_that_cannot_be_saved_are_kept_in_a_private_file(string script, string message)
    {
        var (exitCode, _, error) = await EditAsync(script);
        Assert.Equal(1, exitCode);
        Assert.EndsWith($"error: {message}\n", error, StringComparison.Ordinal);
        var file = KeptFile().Match(error).Groups[1].Value;
        Assert.Contains("mine", await File.ReadAllTextAsync(file), StringComparison.Ordinal);
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(file));
        File.Delete(file);
        Assert.Empty(Changes());
    }

    private async Task<(int ExitCode, string Output, string Error)> EditAsync(string script)
    {
        ServeConfigMaps(http => Changes() is [{ Body: """{"data":{"a":"new"}}""" }]
            ? FakeApi.JsonAsync(http, Invalid, 422) : FakeApi.JsonAsync(http, Web));
        Environment.SetEnvironmentVariable("KUBE_EDITOR", $"sed -i '{script}'");
        try
        {
            return await RunAsync("edit", "configmaps", "web");
        }
        finally
        {
            Environment.SetEnvironmentVariable("KUBE_EDITOR", null);
        }
    }

    [GeneratedRegex("stored to \"(.*)\"")]
    private static partial Regex KeptFile();
}
