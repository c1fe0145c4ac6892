using System.Text.Json.Nodes;
using MiniKube.Client.Tests;

namespace MiniKube.Mk.Tests;

[Collection(ApiCommandTests.Collection)]
public sealed class ApplyTests : ApiCommandTests, IDisposable
{
    private readonly string _manifest = Path.GetTempFileName();

    public ApplyTests() => File.WriteAllText(_manifest, """
        apiVersion: v1
        kind: ConfigMap
        metadata: {name: one}
        ---
        apiVersion: v1
        kind: ConfigMap
        metadata: {name: two}
        """);

    public void Dispose() => File.Delete(_manifest);

    [Fact]
    public async Task A_dry_run_prints_the_objects_that_would_be_created()
    {
        ServeConfigMaps(http => FakeApi.StatusAsync(http, 404, "NotFound", "not found"));
        var yaml = await RunAsync("apply", "-f", _manifest, "--dry-run=client", "-o", "yaml");
        Assert.Equal(0, yaml.ExitCode);
        Assert.Contains("kind: List", yaml.Output, StringComparison.Ordinal);
        Assert.Contains("name: one", yaml.Output, StringComparison.Ordinal);
        Assert.Contains("name: two", yaml.Output, StringComparison.Ordinal);
        Assert.Equal("configmap/one\nconfigmap/two\n", (await RunAsync("apply", "-f", _manifest, "--dry-run=client", "-o", "name")).Output);
        Assert.Empty(Changes());
    }

    [Theory]
    [InlineData("apply")]
    [InlineData("create")]
    public async Task An_exported_object_is_created_without_its_version(string verb)
    {
        const string Exported = """{"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "one", "resourceVersion": "5"}}""";
        await File.WriteAllTextAsync(_manifest, Exported);
        ServeConfigMaps(http =>
            http.Request.Method == "GET" ? FakeApi.StatusAsync(http, 404, "NotFound", "not found") : FakeApi.JsonAsync(http, Exported));

        Assert.Equal(0, (await RunAsync(verb, "-f", _manifest)).ExitCode);

        Assert.Null(JsonNode.Parse(Assert.Single(Changes()).Body)!["metadata"]!["resourceVersion"]);
    }

    /// <summary>With <c>--force</c>, objects that cannot be changed are deleted.</summary>
    [Fact]
    public async Task A_dry_run_on_the_server_is_refused_with_force()
    {
        var applied = await RunAsync("apply", "-f", _manifest, "--dry-run=server", "--force");
        Assert.Equal((1, "error: --dry-run=server cannot be used with --force\n"), (applied.ExitCode, applied.Error));
        Assert.Empty(Api.Requests);
    }
}
