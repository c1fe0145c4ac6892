using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using MiniKube.ControlPlane.ApiServer.Composition;
using MiniKube.ControlPlane.ControllerManager;
using MiniKube.ControlPlane.ControllerManager.Composition;
using MiniKube.ControlPlane.Scheduler;
using MiniKube.ControlPlane.Scheduler.Configuration;
using MiniKube.ControlPlane.Store;
using MiniKube.ControlPlane.Store.Composition;
using MiniKube.Integration.Tests.Parts;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Layout;
using MiniKube.Machinery.Cluster.Pki;
using MiniKube.Machinery.Cluster.Planning;
using MiniKube.Machinery.Hosting;
using MiniKube.Machinery.Hosting.Options;

namespace MiniKube.Integration.Tests.Hosting;

/// <summary>A store, an API server, a scheduler and a controller manager in one host. They have the flags and certificates that
/// <c>mk up</c> gives them, but free ports on loopback. Each start uses the same data and ports.</summary>
internal sealed class HostedControlPlane : IAsyncDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(10);
    private static readonly ClusterSpec Spec = new() { Stores = 1, ApiServers = 1, Schedulers = 1, ControllerManagers = 1 };

    private readonly TemporaryFolder _folder = new();
    private readonly CollectedLog _log = new(LogLevel.Warning);
    private readonly int _apiPort = Ports.Take();
    private readonly Dictionary<int, int> _freePorts = ControlPlaneAddresses.StorePorts
        .Concat([ControlPlaneAddresses.SchedulerPort, ControlPlaneAddresses.ControllerManagerPort]).ToDictionary(p => p, _ => Ports.Take());

    private readonly ClusterPaths _paths;
    private readonly KubeClient _client;
    private IHost? _host;

    public HostedControlPlane()
    {
        _paths = new ClusterPaths(_folder.Path);
        _paths.CreateFolders();
        new ClusterPki(_paths, TimeProvider.System)
            .Ensure(new PkiPlan { ServerUrl = $"https://127.0.0.1:{_apiPort}", ApiServerNames = [], StoreNames = [], Nodes = [] });
        _client = KubeClient.FromKubeConfig(_paths.AdminKubeconfig);
    }

    public ClusterPaths Paths => _paths;

    public Uri Server => new($"https://127.0.0.1:{_apiPort}");

    /// <summary>The administrator's client.</summary>
    public KubeClient Client => _client;

    public async Task StartAsync()
    {
        var builder = Host.CreateEmptyApplicationBuilder(settings: null);
        builder.Logging.AddProvider(_log).SetMinimumLevel(LogLevel.Warning);
        // On a slow machine, a leader could lose its Lease.
        builder.Services.LeaveSignalsToProcess()
            .AddStore(Bind<StoreOptions>(StoreProcess.Of(1, Spec.Plan, _paths)))
            .AddApiServer(Bind<ApiServerOptions>(ApiServerProcess.Of(1, Spec.Plan, _paths),
                "--bind-address=127.0.0.1", $"--secure-port={_apiPort}", "--enable-bootstrap-token-auth=true"))
            .AddScheduler(Bind<SchedulerOptions>(SchedulerProcess.Of(1, Spec.Plan, _paths), "--leader-elect=false"))
            .AddControllerManager(Bind<ControllerManagerOptions>(ControllerManagerProcess.Of(1, Spec.Plan, _paths), "--leader-elect=false"));
        _host?.Dispose();
        _host = builder.Build();
        await _host.StartAsync();
        await UntilAsync("the API server is ready", async () => (await SendAsync(HttpMethod.Get, "/readyz")).IsSuccess);
    }

    /// <summary>Throws if a component has failed.</summary>
    public Task StopAsync() => _host?.StopAsync().WaitAsync(Patience) ?? Task.CompletedTask;

    /// <summary>Sends one request as the administrator. The methods below repeat theirs, because they can time out on a slow machine.
    /// </summary>
    public Task<RawResponse> SendAsync(HttpMethod method, string path, string body = "", string? contentType = null) =>
        _client.Raw.SendAsync(method, path, Encoding.UTF8.GetBytes(body), contentType, accept: null, CancellationToken.None);

    public Task CreateAsync(string path, string json) => UntilAsync($"an object is created in {path}", async () =>
    {
        var response = await SendAsync(HttpMethod.Post, path, json, "application/json");
        return response.Status == HttpStatusCode.Conflict || (!IsTemporary(response) && response.EnsureSuccess().IsSuccess);
    });

    public Task ApplyAsync(string path, string yaml) => UntilAsync($"{path} is applied", async () =>
    {
        var response = await SendAsync(HttpMethod.Patch, path + "?fieldManager=test&force=true", yaml, "application/apply-patch+yaml");
        return !IsTemporary(response) && response.EnsureSuccess().IsSuccess;
    });

    /// <summary>Reads a list until its items meet a condition, and returns them.</summary>
    public async Task<JsonNode[]> ListAsync(string path, Func<JsonNode[], bool>? until = null)
    {
        JsonNode[] items = [];
        await UntilAsync($"{path} is as expected", async () =>
        {
            var response = await SendAsync(HttpMethod.Get, path);
            if (IsTemporary(response)) return false;
            items = [.. JsonNode.Parse(response.EnsureSuccess().Body)!["items"]!.AsArray().OfType<JsonNode>()];
            return until?.Invoke(items) ?? true;
        });
        return items;
    }

    public async ValueTask DisposeAsync()
    {
        await _client.DisposeAsync();
        await StopAsync();
        _host?.Dispose();
        _log.Dispose();
        _folder.Dispose();
    }

    private static bool IsTemporary(RawResponse response) =>
        response.Status is HttpStatusCode.TooManyRequests or >= HttpStatusCode.InternalServerError;

    private async Task UntilAsync(string what, Func<Task<bool>> holds)
    {
        using var patience = new CancellationTokenSource(Patience);
        var stopping = _host!.Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping;
        while (!patience.IsCancellationRequested && !stopping.IsCancellationRequested)
        {
            try
            {
                if (await holds()) return;
            }
            catch (HttpRequestException)
            {
                // The server does not listen yet, or the request timed out.
            }

            await Task.Delay(100);
        }

        await StopAsync();
        Assert.Fail($"Gave up waiting until {what}:\n{string.Join('\n', _log.Lines.TakeLast(30))}");
    }

    /// <param name="replacements">Flags that replace those of the plan.</param>
    private T Bind<T>(ProcessSpec process, params string[] replacements)
        where T : class
    {
        var planned = process.Arguments.ExceptBy(replacements.Select(NameOf), NameOf).Select(WithFreePort);
        var flags = FlagBinder.Bind<T>(process.Name, [.. planned, .. replacements], "MK", environment: _ => null);
        return flags.Options ?? throw new FlagException(flags.Text);

        static string NameOf(string flag) => flag.Split('=')[0];
    }

    private string WithFreePort(string flag)
    {
        foreach (var (usual, free) in _freePorts)
        {
            if (flag.EndsWith($":{usual}", StringComparison.Ordinal) || flag == $"--secure-port={usual}")
                return flag[..^$"{usual}".Length] + free;
        }

        return flag;
    }
}
