using System.Globalization;
using System.Text.Json.Nodes;
using MiniKube.Integration.Tests.Parts;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Pki;
using MiniKube.Machinery.Cluster.Planning;

namespace MiniKube.Integration.Tests.Formats;

/// <summary>A copy of a recorded state folder, and the store and the API server that <c>mk up</c> plans for it, on ports of the test.
/// For a simulated cluster, that is its host.</summary>
internal sealed class RecordedCluster : IAsyncDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly List<ChildProcess> _processes = [];

    public static string Recordings { get; } = Path.Combine(AppContext.BaseDirectory, "Formats", "testdata");

    public ClusterPaths Paths => new(_folder["state"]) { Binaries = TestedPrograms.Folder };

    public string Snapshot => _folder["snapshot.db"];

    /// <summary>What the API server that wrote the folder has listed, by the path of the list.</summary>
    public JsonObject Objects => JsonNode.Parse(File.ReadAllBytes(_folder["objects.json"]))!.AsObject();

    /// <summary>What <c>mk trace</c> has shown for the Deployment.</summary>
    public JsonNode Trace => JsonNode.Parse(File.ReadAllBytes(_folder["trace.json"]))!;

    /// <summary>Another file of the recording. README.md lists them.</summary>
    public string this[string file] => _folder[file];

    /// <summary>In the order of their starts.</summary>
    public IReadOnlyList<ChildProcess> Processes => _processes;

    public static TheoryData<string> Named(Func<string, bool> isWanted) =>
        [.. Directory.GetFiles(Recordings, "format-*.tar.gz").Select(file => Path.GetFileName(file)).Where(isWanted)];

    public static int FormatOf(string recording) => int.Parse(recording.Split('-', '.')[1], CultureInfo.InvariantCulture);

    /// <summary>Whether it is of <c>mk up</c>. The names of other recordings have their kind after the number.</summary>
    public static bool IsLocal(string recording) => recording.Split('-').Length == 2;

    public async Task UnpackAsync(string recording) =>
        (await Tool.RunAsync("tar", ["-xzf", Path.Combine(Recordings, recording), "-C", _folder.Path])).Require();

    /// <returns>The administrator's client. The caller disposes it.</returns>
    public async Task<KubeClient> StartAsync(params string[] apiServerFlags)
    {
        var spec = ClusterSpec.Load(Paths)!;
        var port = Ports.Take();
        IssueCertificates(spec.Plan.Certificates with { ServerUrl = $"https://127.0.0.1:{port}" });
        var server = spec.Simulation is null ? StartServers(port, apiServerFlags) : await StartHostAsync(port);
        var client = KubeClient.FromKubeConfig(Paths.AdminKubeconfig, new KubeClientOptions { Timeout = TimeSpan.FromMinutes(5) });
        await server.WaitUntilAsync(() => IsReadyAsync(client));
        return client;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var process in _processes) await process.DisposeAsync();
        _folder.Dispose();
    }

    private ChildProcess StartServers(int port, string[] apiServerFlags)
    {
        var store = $"https://127.0.0.1:{Ports.Take()}";
        Start(ProcessKind.Store, $"--listen-client-urls={store}", $"--advertise-client-urls={store}",
            $"--listen-peer-urls=https://127.0.0.1:{Ports.Take()}", $"--listen-metrics-urls=http://127.0.0.1:{Ports.Take()}",
            "--backup-dir=", "--backup-attachment=");
        return Start(ProcessKind.ApiServer, ["--bind-address=127.0.0.1", $"--secure-port={port}", $"--etcd-servers={store}",
            "--etcd-discover-members=false", .. apiServerFlags]);
    }

    /// <summary>Waits until its controllers and nodes have taken over the objects.</summary>
    private async Task<ChildProcess> StartHostAsync(int port)
    {
        var simulation = JsonNode.Parse(await File.ReadAllTextAsync(Paths.SpecFile))!["simulation"]!;
        (simulation["apiPort"], simulation["storePort"], simulation["storePeerPort"]) = (port, Ports.Take(), Ports.Take());
        await File.WriteAllTextAsync(Paths.SpecFile, simulation.Root.ToJsonString());
        var host = Start(ProcessKind.Host);
        await host.WaitUntilAsync(() => Task.FromResult(File.Exists(Path.Combine(Paths.Run, "host.ready"))));
        return host;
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

        // A folder that has an administrator's certificate has lost its authority, and would get no new one.
        File.Delete(Paths.AdminKubeconfig);
        Paths.CreateFolders();
        new ClusterPki(Paths, TimeProvider.System).Renew(plan);
    }

    private ChildProcess Start(ProcessKind kind, params string[] replacements)
    {
        var planned = TestKinds.Table.Open(Paths, TimeProvider.System).Processes.Single(p => p.Spec.Kind == kind);
        var kept = planned.Spec.Arguments.Where(flag => replacements.All(r => r.Split('=')[0] != flag.Split('=')[0]));

        // The background jobs of a shell ignore SIGQUIT, and pass that on.
        _processes.Add(ChildProcess.Start("env", ["--default-signal=QUIT", planned.Spec.FileName, .. kept, .. replacements]));
        return _processes[^1];
    }
}
