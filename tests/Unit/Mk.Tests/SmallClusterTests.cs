using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using MiniKube.Machinery.Api.Selectors;
using MiniKube.Machinery.Formats.Yaml;

namespace MiniKube.Mk.Tests;

/// <summary>Runs command lines against a server that has a few objects. It accepts every write, and changes nothing.</summary>
public abstract class SmallClusterTests : ApiCommandTests
{
    private static readonly (string Version, string Kind, string Singular, string Scope, string ShortName)[] Kinds =
    [
        ("v1", "ConfigMap", "configmap", "Namespaced", "cm"), ("v1", "Pod", "pod", "Namespaced", "po"),
        ("v1", "Node", "node", "Cluster", "no"), ("apps/v1", "Deployment", "deployment", "Namespaced", "deploy"),
        ("certificates.k8s.io/v1", "CertificateSigningRequest", "certificatesigningrequest", "Cluster", "csr"),
        ("example.com/v1", "Gadget", "thing", "Namespaced", "deploy"),
    ];

    private readonly List<JsonObject> _objects = [];

    protected SmallClusterTests() => Add("""
        {apiVersion: v1, kind: ConfigMap, metadata: {name: one, namespace: default, labels: {id: one, app: web}}, data: {log-level: debug}}
        ---
        {apiVersion: v1, kind: ConfigMap, metadata: {name: two, namespace: default, labels: {id: two}}}
        ---
        {apiVersion: v1, kind: Node, metadata: {name: n1}}
        ---
        {apiVersion: v1, kind: Node, metadata: {name: n2, labels: {zone: b}}}
        """);

    /// <summary>Answers a request in place of the server, unless it returns null.</summary>
    protected Func<HttpContext, Task?> Intercept { get; set; } = _ => null;

    protected void Add(string yaml)
    {
        lock (_objects) _objects.AddRange(YamlDocuments.Parse(yaml).Select(document => document!.AsObject()));
    }

    /// <summary>Each write as its method and the end of its path, such as <c>DELETE configmaps/one</c>.</summary>
    protected string Writes() =>
        string.Join(", ", Changes().Select(r => $"{r.Method} {string.Join('/', r.Path.Split('?')[0].Split('/')[^2..])}"));

    /// <param name="line">Words between single spaces. <c>''</c> is an empty word, and <c>_</c> a blank one.</param>
    /// <param name="files">The texts of the files in a folder, for which <c>DIR</c> stands.</param>
    protected async Task<(int ExitCode, string Output, string Error)> MkAsync(string line, params string[] files)
    {
        Api.Handler = (http, body) => Intercept(http) ?? RespondAsync(http, body);
        var folder = Directory.CreateTempSubdirectory("mk-files-");
        try
        {
            foreach (var (index, text) in files.Index()) await File.WriteAllTextAsync(Path.Join(folder.FullName, $"{index}.yaml"), text);
            return await RunAsync(
                [.. line.Split(' ').Select(word => word switch { "''" => "", "_" => " ", "DIR" => folder.FullName, _ => word })]);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private static string Discovery(bool core) => "{\"items\": [" + string.Join(',', Kinds.Where(k => k.Version == "v1" == core)
        .GroupBy(k => core ? "" : k.Version.Split('/')[0]).Select(group => $$"""
            {"metadata": {"name": "{{group.Key}}"}, "versions": [{"version": "v1", "resources": [{{string.Join(',', group.Select(k => $$"""
              {"resource": "{{k.Singular}}s", "singularResource": "{{k.Singular}}", "scope": "{{k.Scope}}", "responseKind": {"kind": "{{k.Kind}}"},
               "shortNames": ["{{k.ShortName}}"], "verbs": ["get", "list"]}
              """))}}]}]}
            """)) + "]}";

    private Task RespondAsync(HttpContext http, string body)
    {
        var path = http.Request.Path.Value!;
        if (path is "/api" or "/apis") return FakeApi.JsonAsync(http, Discovery(path == "/api"));
        if (http.Request.Method == "POST") return FakeApi.JsonAsync(http, body, 201);
        var parts = path.Split('/').SkipWhile(part => part != "v1").Skip(1).ToArray();
        if (parts is ["namespaces", _, _, ..]) parts = parts[2..];
        var kind = Array.Find(Kinds, k => k.Singular + "s" == parts[0]).Kind;
        List<JsonObject> all;
        lock (_objects) all = _objects.FindAll(o => $"{o["kind"]}".Equals(kind ?? parts[0][..^1], StringComparison.OrdinalIgnoreCase));
        if (parts.Length > 1)
        {
            return all.Find(o => $"{o["metadata"]!["name"]}" == parts[1]) is { } found
                ? FakeApi.JsonAsync(http, found.ToJsonString())
                : FakeApi.StatusAsync(http, 404, "NotFound", $"{parts[0]} \"{parts[1]}\" not found");
        }

        var labels = Selector.Parse(http.Request.Query["labelSelector"]);
        var items = all.Where(o => labels.Matches(o["metadata"]!["labels"] as JsonObject)).Select(o => o.ToJsonString());
        return FakeApi.JsonAsync(http, $$"""{"metadata": {}, "items": [{{string.Join(',', items)}}]}""");
    }
}
