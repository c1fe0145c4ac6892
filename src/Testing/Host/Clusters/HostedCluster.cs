using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using MiniKube.ControlPlane.ApiServer.Composition;
using MiniKube.ControlPlane.Store.Composition;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Hosting.Options;
using MiniKube.Machinery.Hosting.Tls;
using MiniKube.Testing.Host.Credentials;
using MiniKube.Testing.Host.Tuning;

namespace MiniKube.Testing.Host.Clusters;

/// <summary>One cluster in this process: a store, an API server, and its <see cref="ClusterWorkers"/>. They talk over loopback, as they do
/// between processes. Disposing it stops them, and keeps the files.</summary>
internal sealed class HostedCluster : IAsyncDisposable
{
    private static readonly TimeSpan PortInterval = TimeSpan.FromMilliseconds(5);

    /// <summary>Windows does not report a closed port at once, but tries again after half a second.</summary>
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromMilliseconds(50);

    private readonly RunningComponents _components;

    private HostedCluster(ClusterPaths paths, ILoggerFactory logs)
    {
        Paths = paths;
        Admin = ClusterCredentials.HostClient(paths);
        _components = new RunningComponents(logs);
    }

    public ClusterPaths Paths { get; }

    public KubeClient Admin { get; }

    public ClusterParts Parts { get; private set; } = null!;

    public StoredCopies Copies { get; private set; } = null!;

    /// <summary>Completes when a component has failed. <see cref="StopAsync"/> then throws the reason.</summary>
    public Task Ended => _components.Ended;

    /// <summary>Returns when pods can be created and the nodes are ready. A folder that has been used keeps its data and credentials, and
    /// needs the same port for the API.</summary>
    /// <exception cref="FlagException">The settings are not valid.</exception>
    public static async Task<HostedCluster> StartAsync(ClusterSettings settings, ClusterPaths paths, ClusterPorts ports,
        ILoggerFactory logs, CancellationToken cancellationToken)
    {
        if (settings.Credentials is { } pool) PemFiles.WithoutSyncing(() => pool.Provide(paths, ports.Server));
        else if (settings.IsTemporary) PemFiles.WithoutSyncing(() => ClusterCredentials.Ensure(paths, ports.Server));
        else ClusterCredentials.Ensure(paths, ports.Server);
        var cluster = new HostedCluster(paths, logs);
        try
        {
            await cluster.StartComponentsAsync(settings, ports, logs, cancellationToken);
            _ = cluster._components.StopOnFailureAsync();
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    /// <summary>Throws if a component has failed.</summary>
    public Task StopAsync() => _components.StopAsync();

    public async ValueTask DisposeAsync()
    {
        await Admin.DisposeAsync();
        await _components.DisposeAsync();
    }

    /// <summary>Each step waits for the one below it, because a client that is refused would wait before it tries again.</summary>
    private async Task StartComponentsAsync(ClusterSettings settings, ClusterPorts ports, ILoggerFactory logs,
        CancellationToken cancellationToken)
    {
        var flags = new ClusterFlags(settings, Paths, ports);
        var parts = Parts = new ClusterParts(Paths, Admin, logs) { CertManager = { IsStandalone = !settings.IsTemporary } };
        var (store, apiServer, workers) = (flags.Store(), flags.ApiServer(), new ClusterWorkers(settings, flags, parts));

        await _components.StartAsync(services => services.AddStore(store));
        await _components.UntilAsync(stop => ListensAsync(ports.Store, stop), cancellationToken);

        var started = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        StorageParts? storage = null;
        var embedding = parts.Embedding(started.SetResult, settings.Filter) with
        {
            Admission = settings.Admission,
            Schemas = settings.Schemas is { } schemas ? schemas.Get : null,
            Starting = (opened, stop) =>
            {
                (storage, Copies) = (opened, new StoredCopies(opened));
                return settings.StandardObjects?.WriteAsync(opened, stop) ?? settings.Seed?.Invoke(opened, stop) ?? Task.CompletedTask;
            },
        };
        await _components.StartAsync(services => services.AddApiServer(apiServer, embedding));
        await _components.UntilAsync(started.Task.WaitAsync, cancellationToken);

        if (settings.BeforeWorkers is { } prepare)
            await _components.UntilAsync(stop => prepare(Admin, parts.Simulation.Control, stop), cancellationToken);
        await workers.StartAsync(_components, cancellationToken);
        if (settings.StandardObjects is { } copy) await copy.ReadAsync(storage!, cancellationToken);
        if (settings.CertManager) await _components.UntilAsync(parts.CertManager.EnableAsync, cancellationToken);
    }

    private static async Task ListensAsync(int port, CancellationToken cancellationToken)
    {
        while (true)
        {
            using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
            using var attempt = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            attempt.CancelAfter(ConnectTimeout);
            try
            {
                await socket.ConnectAsync(IPAddress.Loopback, port, attempt.Token);
                return;
            }
            catch (Exception e) when (e is SocketException or OperationCanceledException)
            {
                await Task.Delay(PortInterval, cancellationToken);
            }
        }
    }
}
