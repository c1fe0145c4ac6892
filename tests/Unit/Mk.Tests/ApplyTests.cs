using System.Text.Json.Nodes;

namespace MiniKube.Mk.Tests;

[Collection(ApiCommandTests.Collection)]
public sealed class ApplyTests : ApiCommandTests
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

    public override ValueTask DisposeAsync()
    {
        File.Delete(_manifest);
        return base.DisposeAsync();
    }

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

    [Fact]
    public async Task Force_restores_the_original_if_the_new_object_is_refused_too()
    {
        const string Original = """{"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "one"}, "data": {"a": "old"}}""";
        await File.WriteAllTextAsync(_manifest, Original.Replace("old", "new", StringComparison.Ordinal));
        ServeConfigMaps(http => (http.Request.Method, Changes().Count) switch
        {
            ("GET", 0) or ("DELETE", _) or ("POST", 2 or 5) => FakeApi.JsonAsync(http, Original),
            ("GET", _) => FakeApi.StatusAsync(http, 404, "NotFound", "not found"),
            _ => FakeApi.StatusAsync(http, 422, "Invalid", "denied"),
        });

        var applied = await RunAsync("apply", "-f", _manifest, "--force");

        Assert.Equal("PATCH POST DELETE POST POST", string.Join(' ', Changes().Select(r => r.Method)));
        Assert.Equal("old", (string?)JsonNode.Parse(Changes()[^1].Body)!["data"]!["a"]);
        Assert.Equal(1, applied.ExitCode);
        Assert.EndsWith("The request is invalid: denied\n", applied.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Force_deletes_nothing_if_the_new_object_is_invalid()
    {
        ServeConfigMaps(http => http.Request.Method == "GET"
            ? FakeApi.JsonAsync(http, """{"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "one"}}""")
            : FakeApi.StatusAsync(http, 422, "Invalid", "denied"));

        Assert.Equal(1, (await RunAsync("apply", "-f", _manifest, "--force")).ExitCode);

        Assert.Equal("PATCH POST PATCH POST", string.Join(' ', Changes().Select(r => r.Method)));
    }

    [Fact]
    public async Task A_bad_directive_in_a_list_that_mk_merges_itself_is_an_error()
    {
        await File.WriteAllTextAsync(_manifest, """
            {apiVersion: v1, kind: ConfigMap, metadata: {name: one, ownerReferences: [{uid: a}, {uid: a, $patch: bogus}]}}
            """);
        ServeConfigMaps(http => FakeApi.JsonAsync(http,
            """{"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "one", "ownerReferences": [{"uid": "a"}]}}"""));

        var applied = await RunAsync("apply", "-f", _manifest);

        Assert.Equal(1, applied.ExitCode);
        Assert.Contains("unknown patch type", applied.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Force_deletes_nothing_if_a_creation_is_refused()
    {
        ServeConfigMaps(http => http.Request.Method == "POST"
            ? FakeApi.StatusAsync(http, 422, "Invalid", "denied")
            : FakeApi.StatusAsync(http, 404, "NotFound", "not found"));

        Assert.Equal(1, (await RunAsync("apply", "-f", _manifest, "--force")).ExitCode);

        Assert.All(Changes(), r => Assert.Equal("POST", r.Method));
    }
}
