using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.Logging;
using MiniKube.ControlPlane.ApiServer.Composition;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Hosting;
using MiniKube.Testing.Host.Clusters;
using MiniKube.Testing.Host.Credentials;
using MiniKube.Testing.Host.Serving;
using MiniKube.Testing.Host.Tuning;

namespace MiniKube.Testing.Host.Envtest;

/// <summary>The two programs that envtest starts. They run until they get SIGTERM, or until their suite has ended.</summary>
internal static class EnvtestPrograms
{
    /// <summary>The API server uses the store while it stops.</summary>
    private static readonly TimeSpan StoreStopDelay = TimeSpan.FromSeconds(1);

    /// <summary>This is <c>mk-store</c>, whose executable the package for tests does not have.</summary>
    [SuppressMessage("Usage", "VSTHRD002", Justification = "The main thread waits, as it does for any entry point.")]
    public static int RunStore(string[] args)
    {
        SuiteWatch.Start("etcd", StoreStopDelay);
        return ControlPlane.Store.Program.Main(args).GetAwaiter().GetResult();
    }

    public static async Task<int> RunApiServerAsync(string[] args)
    {
        SuiteWatch.Start("kube-apiserver");
        var flags = EnvtestOptions.Bind(args, Environment.GetEnvironmentVariable);
        if (flags.Options is not { } options) return flags.Report();
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(settings: null);
        builder.Services.AddComponent((logs, stop) => ServeAsync(options, logs, stop));
        return await builder.RunAsProcessAsync("kube-apiserver", options.Server.Logging);
    }

    /// <summary>The server is healthy only when the workers are ready, because envtest starts the tests as soon as it is.</summary>
    private static async Task ServeAsync(EnvtestOptions options, ILoggerFactory logs, CancellationToken cancellationToken)
    {
        options.Server.Validate();
        using var folder = HostFolder.Create(Path.GetTempPath());
        var paths = new ClusterPaths(folder.Path);
        var server = EnvtestCredentials.Create(options, paths);
        await using var components = new RunningComponents(logs);
        await using var admin = ClusterCredentials.HostClient(paths);
        var parts = new ClusterParts(paths, admin, logs);
        var workers = options.Nodes is { } nodes ? Workers(nodes, server, parts) : null;

        TaskCompletionSource started = new(TaskCreationOptions.RunContinuationsAsynchronously), ready = new();
        var embedding = parts.Embedding(started.SetResult) with { Ready = ready.Task };
        await components.StartAsync(services => services.AddApiServer(server, embedding));
        await components.UntilAsync(started.Task.WaitAsync, cancellationToken);
        await components.UntilAsync(stop => WatchWarmup.RunAsync(admin, stop), cancellationToken);
        if (workers is not null) await workers.StartAsync(components, cancellationToken);
        if (options.CertManager) await components.UntilAsync(parts.CertManager.EnableAsync, cancellationToken);

        ready.SetResult();
        await components.Ended.WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await components.StopAsync();
    }

    private static ClusterWorkers Workers(int nodes, ApiServerOptions server, ClusterParts parts)
    {
        var settings = new ClusterSettings
        {
            Nodes = nodes,
            MultiTenant = server.HasTenants,
            ApiServerFlags = [$"--emulated-version={server.EmulatedVersion}"],
            ControllerManagerFlags =
            [
                $"--cluster-signing-cert-file={EnvtestCredentials.Signer(parts.Paths)}",
                $"--service-cluster-ip-range={server.ServiceClusterIpRange.Split(',')[0]}",
            ],
        };
        return new ClusterWorkers(settings, new ClusterFlags(settings, parts.Paths, new ClusterPorts(server.SecurePort, 0, 0)), parts);
    }
}
