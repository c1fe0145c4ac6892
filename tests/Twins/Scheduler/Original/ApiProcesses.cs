using System.Diagnostics;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Twins.Tests.Scheduler.Inputs;

namespace MiniKube.Twins.Tests.Scheduler.Original;

/// <summary>Our store and API server on loopback, without the admission plugins that would change the generated objects.</summary>
internal sealed class ApiProcesses : IAsyncDisposable
{
    private static readonly (string Prefix, string[] Kinds)[] Groups =
    [
        ("/api/v1", ["Pod", "Service", "ReplicationController", "PersistentVolumeClaim", "PersistentVolume", "Node", "Namespace", "Event"]),
        ("/apis/apps/v1", ["ReplicaSet", "StatefulSet"]),
        ("/apis/discovery.k8s.io/v1", ["EndpointSlice"]),
        ("/apis/networking.k8s.io/v1", ["NetworkPolicy"]),
        ("/apis/policy/v1", ["PodDisruptionBudget"]),
        ("/apis/storage.k8s.io/v1", ["StorageClass", "CSIDriver", "CSINode", "CSIStorageCapacity", "VolumeAttachment"]),
        ("/apis/resource.k8s.io/v1", ["DeviceClass", "ResourceSlice", "ResourceClaim"]),
    ];

    private readonly List<Process> _processes = [];

    private ApiProcesses()
    {
        var (port, store) = (Ports.Take(), $"http://127.0.0.1:{Ports.Take()}");
        WriteCredentials(port);
        _processes.Add(Start(TestedPrograms.Bundle + "/mk-store", "store.log", $"--data-dir={Folder}/data", $"--listen-client-urls={store}",
            $"--advertise-client-urls={store}", $"--listen-peer-urls=http://127.0.0.1:{Ports.Take()}", "--unsafe-no-fsync"));
        _processes.Add(Start(TestedPrograms.Bundle + "/mk-apiserver", "api.log", $"--etcd-servers={store}", "--bind-address=127.0.0.1",
            $"--secure-port={port}", $"--tls-cert-file={Folder}/cert", $"--tls-private-key-file={Folder}/key",
            $"--token-auth-file={Folder}/tokens", "--authorization-mode=RBAC", "--service-account-issuer=https://twin",
            $"--service-account-key-file={Folder}/public", $"--service-account-signing-key-file={Folder}/key",
            "--service-cluster-ip-range=10.96.0.0/16",
            "--disable-admission-plugins=ServiceAccount,TaintNodesByCondition,Priority,StorageObjectInUseProtection,RuntimeClass"));
        Client = KubeClient.FromKubeConfig(Kubeconfig);
    }

    public string Folder { get; } = Directory.CreateTempSubdirectory("scheduler-twin").FullName;

    public string Kubeconfig => $"{Folder}/kubeconfig";

    public KubeClient Client { get; }

    public static ApiProcesses Start() => new();

    public static string CollectionOf(string kind, string? ns)
    {
        var plural = kind.EndsWith('y') ? $"{kind[..^1]}ies" : kind.EndsWith('s') ? $"{kind}es" : $"{kind}s";
        return $"{Groups.First(g => g.Kinds.Contains(kind)).Prefix}{(ns is null ? "" : $"/namespaces/{ns}")}/{plural.ToLowerInvariant()}";
    }

    public static string CollectionOf(JsonNode item) => CollectionOf((string)item["kind"]!, (string?)item["metadata"]!["namespace"]);

    public static string PathOf(JsonNode item) => $"{CollectionOf(item)}/{item["metadata"]!["name"]}";

    /// <summary>The output goes straight to a file, so a line can be read as soon as its consequences can be seen.</summary>
    public Process Start(string program, string log, params string[] arguments) =>
        Process.Start(new ProcessStartInfo("/bin/sh", ["-c", "exec \"$@\" >\"$0\" 2>&1", $"{Folder}/{log}", program, .. arguments]))!;

    public async Task PrepareAsync()
    {
        await SendAsync(HttpMethod.Get, "/readyz");
        foreach (var (name, team) in Scenario.Teams)
            await CreateAsync(Draw.Object("Namespace", name, null, new { }, new { labels = new { team } }));
    }

    /// <summary>Brings an object into the state that it describes, with its status, its generation and its deletion.</summary>
    public async Task CreateAsync(JsonObject wanted)
    {
        var created = wanted.DeepClone();
        var metadata = created["metadata"]!.AsObject();
        var isTerminating = metadata.Remove("deletionTimestamp") && metadata.Remove("deletionGracePeriodSeconds");
        var isResized = metadata.Remove("generation");
        await SendAsync(HttpMethod.Post, CollectionOf(wanted), created);
        if (isResized) await PatchAsync(PathOf(wanted), new { spec = new { activeDeadlineSeconds = 9999 } });
        if (wanted["status"] is { } status && (string?)wanted["kind"] != "Node")
            await PatchAsync($"{PathOf(wanted)}/status", new { status });
        if (isTerminating) await SendAsync(HttpMethod.Delete, PathOf(wanted));
    }

    public Task PatchAsync(string path, object patch) => SendAsync(HttpMethod.Patch, path, Draw.Json(patch));

    public Task DeleteAtOnceAsync(string path) => SendAsync(HttpMethod.Delete, $"{path}?gracePeriodSeconds=0&propagationPolicy=Background");

    public async Task<JsonNode> GetAsync(string path) => JsonNode.Parse((await SendAsync(HttpMethod.Get, path)).Body)!;

    public async ValueTask DisposeAsync()
    {
        await Client.DisposeAsync();
        foreach (var process in _processes)
        {
            process.Kill();
            await process.WaitForExitAsync();
            process.Dispose();
        }

        Directory.Delete(Folder, recursive: true);
    }

    /// <summary>Repeats the request while the server starts or is overloaded. An earlier try may then have had its effect.</summary>
    private async Task<RawResponse> SendAsync(HttpMethod method, string path, JsonNode? body = null)
    {
        const int MaxTries = 600;
        var type = method == HttpMethod.Patch ? "application/merge-patch+json" : "application/json";
        var bytes = Encoding.UTF8.GetBytes(body?.ToJsonString() ?? "");
        for (var tries = 1; ; tries++)
        {
            try
            {
                var response = await Client.Raw.SendAsync(method, path, bytes, type, accept: null, default);
                if (tries > 1 && response.Status is HttpStatusCode.Conflict or HttpStatusCode.NotFound) return response;
                var isTemporary = response.Status is HttpStatusCode.TooManyRequests or >= HttpStatusCode.InternalServerError;
                if (!isTemporary || tries == MaxTries) return response.EnsureSuccess();
            }
            catch (HttpRequestException) when (tries < MaxTries)
            {
                // The server does not listen yet.
            }

            await Task.Delay(200);
        }
    }

    private void WriteCredentials(int port)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=twin", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddIpAddress(IPAddress.Loopback);
        request.CertificateExtensions.Add(names.Build());
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, false, 0, true));
        var now = TimeProvider.System.GetUtcNow();
        using var certificate = request.CreateSelfSigned(now.AddDays(-1), now.AddDays(7));
        var token = Guid.NewGuid().ToString("N");
        File.WriteAllText($"{Folder}/cert", certificate.ExportCertificatePem());
        File.WriteAllText($"{Folder}/key", key.ExportPkcs8PrivateKeyPem());
        File.WriteAllText($"{Folder}/public", key.ExportSubjectPublicKeyInfoPem());
        File.WriteAllText($"{Folder}/tokens", $"{token},admin,1,system:masters\n");
        File.WriteAllText(Kubeconfig, $$"""
            apiVersion: v1
            kind: Config
            current-context: c
            clusters: [{name: c, cluster: {server: "https://127.0.0.1:{{port}}", certificate-authority: "{{Folder}}/cert"} }]
            contexts: [{name: c, context: {cluster: c, user: u} }]
            users: [{name: u, user: {token: "{{token}}"} }]
            """);
    }
}
