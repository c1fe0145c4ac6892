using System.Text;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;

namespace MiniKube.Mk.Tests;

/// <summary>The forms in which people save and name manifests.</summary>
[Collection(ApiCommandTests.Collection)]
public sealed class ManifestFormsTests : ApiCommandTests
{
    private readonly string _folder = Directory.CreateTempSubdirectory("manifests").FullName;

    public override ValueTask DisposeAsync()
    {
        Directory.Delete(_folder, recursive: true);
        return base.DisposeAsync();
    }

    /// <summary>In the text, <c>@a</c> stands for the ConfigMap a as YAML, and <c>$a</c> for it as JSON.</summary>
    [Theory]
    [InlineData("$a\n$b $c", "a b c")]
    [InlineData("$a\n---\n$b\n---\n@c", "a b c")]
    [InlineData("{apiVersion: v1, kind: ConfigMap, metadata: {name: a}}\n---\n@b", "a b")]
    [InlineData("---\n# empty\n--- # first\n@a---\n---#second\n@b---\nnull\n---", "a b")]
    [InlineData("%YAML 1.1\n---\n@a...\n%YAML 1.1\n--- $b\n...\n@c", "a b c")]
    [InlineData("@a\uFEFF---\n@b---\n\uFEFF@c", "a b c")]
    [InlineData("apiVersion: v1\nkind: List\nitems:\n- {apiVersion: v1, kind: List, items: [$b]}\n- $a", "a b")]
    [InlineData("apiVersion: v1\nkind: ConfigMapList\nitems: [{metadata: {name: a}}]\n---\napiVersion: v1\nkind: List\nitems:", "a")]
    public async Task Every_object_of_a_file_is_applied(string text, string names) =>
        Assert.Equal((0, names, ""), await ApplyAsync(Save("file.yaml", text)));

    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    [InlineData("utf-16BE")]
    public async Task A_file_from_Windows_gives_the_same_object(string name)
    {
        var (file, encoding) = (Path.Combine(_folder, "file.yaml"), Encoding.GetEncoding(name));
        await File.WriteAllTextAsync(file, Expand("@a" + "data:\n  k: |\n    é\n    😀").ReplaceLineEndings("\r\n"), encoding);

        Assert.Equal((0, "a", ""), await ApplyAsync(file));
        Assert.Equal("é\n😀\n", (string?)Sent()["data"]!["k"]);
    }

    [Theory]
    [InlineData("{0}", false, "b c")]
    [InlineData("{0}", true, "a b c")]
    [InlineData("{0}/c.json,{0}/b.yaml", false, "c b")]
    [InlineData("{0}/*/[a-c].y?ml", false, "a")]
    [InlineData("{0}/*.txt", false, "d")]
    [InlineData("{0}/e,[f].list", false, "e")]
    public async Task Folders_patterns_and_lists_name_files(string source, bool recursive, string names)
    {
        Directory.CreateDirectory(Path.Combine(_folder, "b"));
        foreach (var (file, text) in new[] { ("b/a.yaml", "@a"), ("b.yaml", "@b"), ("c.json", "$c"), ("d.txt", "@d") })
            Save(file, text);
        Save("e,[f].list", "@e");

        Assert.Equal((0, names, ""),
            await ApplyAsync(source.Replace("{0}", _folder, StringComparison.Ordinal), $"--recursive={recursive}"));
    }

    [Fact]
    public async Task A_URL_is_downloaded()
    {
        await using var site = await FakeApi.StartAsync();
        site.Handler = (http, _) => http.Request.Path == "/a" ? http.Response.WriteAsync(Expand("@a")) : FakeApi.JsonAsync(http, "{}", 404);
        var url = $"http://127.0.0.1:{site.Port}";

        Assert.Equal((1, "a", $"error: unable to read URL \"{url}/b\", server reported 404 Not Found, status code=404\n"),
            await ApplyAsync($"{url}/b,{url}/a"));
    }

    [Theory]
    [InlineData("@a---\nx: 1\n y: 2\n---\n@b", "a c", "error parsing FILE: error converting YAML to JSON: yaml: line 2: "
        + "mapping values are not allowed in this context (in the document that starts at line 6)")]
    [InlineData("{\"a\": 1 \"b\": 2}", "c", "error parsing FILE: json: offset 9: invalid character '\"' after object key:value pair")]
    [InlineData("@a---\nx: 1\n---\n@b", "a c", "error validating \"FILE\": error validating data: [apiVersion not set, kind not set]; "
        + "if you choose to ignore these errors, turn validation off with --validate=false")]
    [InlineData("@a  labels: {version: 1}\n---\n@b", "b c",
        "unable to decode \"FILE\": json: cannot unmarshal number into Go struct field ObjectMeta.metadata.labels of type string")]
    [InlineData("{apiVersion: v1, kind: ConfigMap, metadata: {generateName: x-}}\n---\n@b", "b c",
        "from x-: cannot use generate name with apply")]
    public async Task The_other_objects_are_applied_after_an_error(string text, string names, string error)
    {
        var file = Save("1.yaml", text);
        Save("2.yaml", "@c");

        Assert.Equal((1, names, $"error: {error.Replace("FILE", file, StringComparison.Ordinal)}\n"), await ApplyAsync(_folder));
    }

    [Fact]
    public async Task Nothing_is_applied_if_a_file_is_missing() =>
        Assert.Equal((1, "", $"error: the path \"{_folder}/*.json\" does not exist\n"),
            await ApplyAsync($"{Save("a", "@a")},{_folder}/*.json"));

    [Fact]
    public async Task Nulls_are_recorded_but_not_sent_on_creation()
    {
        await ApplyAsync(Save("a.yaml", "@a  annotations: {note: }\ndata: {kept: x, blank: }"));

        var (sent, annotations) = (Sent(), Sent()["metadata"]!["annotations"]!);
        Assert.Equal("""{"kept":"x"}""", sent["data"]!.ToJsonString());
        Assert.Equal("", (string?)annotations["note"]);
        Assert.Contains("\"blank\":null", (string?)annotations["kubectl.kubernetes.io/last-applied-configuration"],
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task Delete_goes_on_after_an_unknown_kind_and_a_refusal()
    {
        var file = Save("a.yaml", "{apiVersion: x/v1, kind: X, metadata: {name: x}}\n---\n@a---\n@b");
        ServeConfigMaps(http =>
            http.Request.Path.Value![^1] == 'a' ? FakeApi.StatusAsync(http, 403, "Forbidden", "no") : FakeApi.JsonAsync(http, "{}"));

        var deleted = await RunAsync("delete", "-f", file, "--wait=false", "-o", "name");

        Assert.Equal((1, "configmap/b\n"), (deleted.ExitCode, deleted.Output));
        Assert.StartsWith($"Error from server (Forbidden): error when deleting \"{file}\": no\nresource mapping not found for name: \"x\"",
            deleted.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Create_goes_on_after_an_unknown_kind_and_a_malformed_file()
    {
        ServeConfigMaps(http => FakeApi.JsonAsync(http, "{}"));
        var files = $"{Save("a.yaml", "a: [")},{Save("b.yaml", "{apiVersion: x/v1, kind: X, metadata: {name: x}}\n---\n@b")}";

        var created = await RunAsync("create", "-f", files, "--dry-run=client", "-o", "name");

        Assert.Equal((1, "configmap/b\n"), (created.ExitCode, created.Output));
        Assert.Matches("(?s)error parsing .*a.yaml.*ensure CRDs are installed first", created.Error);
    }

    [Fact]
    public async Task Delete_with_a_selector_spares_the_other_objects_of_the_file()
    {
        ServeConfigMaps(http => FakeApi.JsonAsync(http, "{}"));

        var deleted =
            await RunAsync("delete", "-f", Save("a.yaml", "@a---\n@b  labels: {app: x}"), "-l", "app=x", "--wait=false", "-o", "name");

        Assert.Equal((0, "configmap/b\n"), (deleted.ExitCode, deleted.Output));
    }

    [Theory]
    [InlineData("all", "v2")]
    [InlineData("things.v1.example.com", "v1")]
    [InlineData("things.example", "v2")]
    public async Task A_resource_with_several_versions_is_listed_once(string resource, string version)
    {
        const string Things = """
            "resources": [{"resource": "things", "verbs": ["list"], "categories": ["all"], "responseKind": {"kind": "Thing"}}]
            """;
        Api.Handler = (http, _) => FakeApi.JsonAsync(http, http.Request.Path != "/apis" ? """{"items": []}""" : $$"""
            {"items": [{"metadata": {"name": "example.com"}, "versions": [{"version": "v2", {{Things}} }, {"version": "v1", {{Things}} }]}]}
            """);

        Assert.Equal(0, (await RunAsync("get", resource, "-o", "name")).ExitCode);
        Assert.Equal(["/api", "/apis", $"/apis/example.com/{version}/things?limit=500"], Api.Requests.Select(r => r.Path));
    }

    private JsonNode Sent() => JsonNode.Parse(Assert.Single(Changes()).Body)!;

    private async Task<(int ExitCode, string Names, string Error)> ApplyAsync(string source, params string[] options)
    {
        ServeConfigMaps(http =>
            http.Request.Method == "GET" ? FakeApi.StatusAsync(http, 404, "NotFound", "no") : FakeApi.JsonAsync(http, "{}"));
        var applied = await RunAsync(["apply", "-f", source, .. options]);
        return (applied.ExitCode, string.Join(' ', Changes().Select(r => JsonNode.Parse(r.Body)!["metadata"]!["name"])), applied.Error);
    }

    private string Save(string name, string text)
    {
        File.WriteAllText(Path.Combine(_folder, name), Expand(text));
        return Path.Combine(_folder, name);
    }

    private static string Expand(string text) => "abcde".Aggregate(text, (result, name) => result
        .Replace($"@{name}", $"apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: {name}\n", StringComparison.Ordinal)
        .Replace($"${name}", $$$"""{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"{{{name}}}"}}""", StringComparison.Ordinal));
}
