using System.Text.Json.Nodes;
using MiniKube.Integration.Tests.Parts;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Pki;

namespace MiniKube.Integration.Tests.Formats;

/// <summary>A copy of a recorded state folder, and the store and the API server that <c>mk up</c> plans for it, on ports of the test.
/// </summary>
internal sealed class RecordedCluster : IAsyncDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly List<ChildProcess> _processes = [];

    public static string Recordings { get; } = Path.Combine(AppContext.BaseDirectory, "Formats", "testdata");

    public ClusterPaths Paths => new(_folder["state"]);

    public string Snapshot => _folder["snapshot.db"];

    /// <summary>What the API server that wrote the folder has listed, by the path of the list.</summary>
    public JsonObject Objects => JsonNode.Parse(File.ReadAllBytes(_folder["objects.json"]))!.AsObject();

    public async Task UnpackAsync(string recording) =>
        (await Tool.RunAsync("tar", ["-xzf", Path.Combine(Recordings, recording), "-C", _folder.Path])).Require();

    /// <returns>The administrator's client. The caller disposes it.</returns>
    public async Task<KubeClient> StartAsync()
    {
        var cluster = LocalCluster.Open(Paths, TimeProvider.System);
        var (store, port) = ($"https://127.0.0.1:{Ports.Take()}", Ports.Take());
        IssueCertificates(PkiPlan.Local(cluster.Spec) with { ServerUrl = $"https://127.0.0.1:{port}" });
        Start(cluster.Process("store-1"), $"--listen-client-urls={store}", $"--advertise-client-urls={store}",
            $"--listen-peer-urls=https://127.0.0.1:{Ports.Take()}", $"--listen-metrics-urls=http://127.0.0.1:{Ports.Take()}",
            "--backup-dir=");
        var server = Start(cluster.Process("apiserver-1"), "--bind-address=127.0.0.1", $"--secure-port={port}", $"--etcd-servers={store}");
        var client = KubeClient.FromKubeConfig(Paths.AdminKubeconfig, new KubeClientOptions { Timeout = TimeSpan.FromMinutes(5) });
        await server.WaitUntilAsync(() => IsReadyAsync(client));
        return client;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var process in _processes) await process.DisposeAsync();
        _folder.Dispose();
    }

    private async Task<bool> IsReadyAsync(KubeClient client)
    {
        Assert.False(_processes[0].HasEnded, _processes[0].Output);
        try
        {
            return (await client.Raw.SendAsync(HttpMethod.Get, "/readyz", default, null, null, default)).IsSuccess;
        }
        catch (HttpRequestException)
        {
            return false;
        }
    }

    /// <summary>Replaces all certificates, because the recorded ones expire. The keys of Secrets and of service accounts stay.
    /// </summary>
    private void IssueCertificates(PkiPlan plan)
    {
        foreach (var file in Directory.GetFiles(Paths.Pki, "*.crt", SearchOption.AllDirectories))
        {
            File.Delete(file);
            File.Delete(Path.ChangeExtension(file, "key"));
        }

        Paths.CreateFolders();
        new ClusterPki(Paths, TimeProvider.System).Renew(plan);
    }

    private ChildProcess Start(ClusterProcess planned, params string[] replacements)
    {
        var kept = planned.Spec.Arguments.Where(flag => replacements.All(r => r.Split('=')[0] != flag.Split('=')[0]));
        _processes.Add(ChildProcess.Start(planned.Spec.FileName, [.. kept, .. replacements]));
        return _processes[^1];
    }
}
