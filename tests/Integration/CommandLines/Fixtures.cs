using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json.Nodes;
using MiniKube.Integration.Tests.ApiServer;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Formats.Yaml;

namespace MiniKube.Integration.Tests.CommandLines;

/// <summary>The objects of <c>objects.yaml</c> in an API server, and the files that command lines name.</summary>
internal sealed class Fixtures(RunningApiServer server)
{
    private readonly Dictionary<string, JsonObject> _created = [];
    private readonly Dictionary<string, byte[]> _generatedFiles = [];

    public static string Folder { get; } =
        Path.GetFullPath($"{AppContext.BaseDirectory}/../../../../tests/Integration/CommandLines/testdata");

    public async Task CreateAsync()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=jo", key, HashAlgorithmName.SHA256);
        using X509Certificate2 certificate = request.CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddYears(99));
        _generatedFiles["tls.crt"] = Encoding.ASCII.GetBytes(certificate.ExportCertificatePem());
        _generatedFiles["tls.key"] = Encoding.ASCII.GetBytes(key.ExportPkcs8PrivateKeyPem());
        _generatedFiles["binary.dat"] = [0xff, 0, 1, 2];
        string text = (await File.ReadAllTextAsync($"{Folder}/objects.yaml"))
            .Replace("$REQUEST", Convert.ToBase64String(Encoding.ASCII.GetBytes(request.CreateSigningRequestPem())),
                StringComparison.Ordinal);
        foreach (JsonNode item in YamlDocuments.Parse(text)) await CreateAsync(item.AsObject());
    }

    public void CopyFilesTo(string folder)
    {
        foreach (string file in Directory.EnumerateFiles($"{Folder}/files", "*", SearchOption.AllDirectories))
        {
            string copy = Path.Combine(folder, Path.GetRelativePath($"{Folder}/files", file));
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.Copy(file, copy);
        }

        foreach (var (name, bytes) in _generatedFiles) File.WriteAllBytes(Path.Combine(folder, name), bytes);
    }

    /// <summary>Fails if a write has got past the proxy, since later lines would have started from another state.</summary>
    public async Task RequireUnchangedAsync()
    {
        foreach (var (path, item) in _created.Where(c => (string?)c.Value["kind"] != "CustomResourceDefinition"))
            Assert.Equal((path, (string?)item["metadata"]!["resourceVersion"]), (path, (await server.GetAsync(path)).Version));
    }

    private async Task CreateAsync(JsonObject item)
    {
        var (version, kind, metadata) = ((string)item["apiVersion"]!, (string)item["kind"]!, item["metadata"]!);
        ResourceType type = BuiltInResources.ForKind(version, kind)
            ?? new ResourceType { Group = "example.com", Version = "v1", Kind = kind, Plural = kind.ToLowerInvariant() + "s" };
        foreach (JsonNode? owner in metadata["ownerReferences"]?.AsArray() ?? [])
            owner!["uid"] = (string?)_created.Values.Single(c => Names(c, owner))["metadata"]!["uid"];
        string collection = type.Path((string?)metadata["namespace"] ?? "shop");
        string path = $"{collection}/{metadata["name"]}";

        // A custom resource is served a moment after its definition is created.
        using var patience = new CancellationTokenSource(TimeSpan.FromMinutes(5));
        Answer answer;
        while ((answer = await server.SendAsync(HttpMethod.Post, collection, item)).Code == 404) await Task.Delay(50, patience.Token);
        if (answer.Code == 201 && item["status"] is { } status)
        {
            answer = await server.SendAsync(HttpMethod.Patch, $"{path}/status", new JsonObject { ["status"] = status.DeepClone() },
                "application/merge-patch+json");
        }

        Assert.True(answer.Code is 200 or 201, $"{path}: {answer.Body}");
        _created[path] = answer.Body;
    }

    private static bool Names(JsonObject item, JsonNode owner) =>
        JsonNode.DeepEquals(item["kind"], owner["kind"]) && JsonNode.DeepEquals(item["metadata"]!["name"], owner["name"]);
}
