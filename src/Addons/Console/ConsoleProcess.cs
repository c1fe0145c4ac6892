using Microsoft.Extensions.Logging;
using MiniKube.Addons.Console.Commands;
using MiniKube.Addons.Console.Configuration;
using MiniKube.Addons.Console.Serving;
using MiniKube.Addons.Console.Traffic;
using MiniKube.Addons.Console.Watching;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Hosting.Health;
using MiniKube.Machinery.Hosting.Loops;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.Addons.Console;

/// <summary>The console as a process: the server of the page, and the feeds that run while somebody looks at it.</summary>
internal static class ConsoleProcess
{
    public static async Task RunAsync(ConsoleOptions options, ILoggerFactory logs, CancellationToken cancellationToken)
    {
        var log = logs.CreateLogger("console");
        var token = Access.NewToken();
        var pages = new OpenPages();
        var cluster = new ClusterFeed(options, pages, TimeProvider.System, log);
        await using var client = KubeClient.FromKubeConfig(options.Kubeconfig,
            new KubeClientOptions { UserAgent = "mk-console", LoggerFactory = logs }.WithQuickPings());
        var objects = new ObjectFeed(client, pages, logs, TimeProvider.System) { HasSimulatedNodes = options.Simulated };
        var traffic = new TrafficFeed(objects, cluster, pages, TimeProvider.System);
        var clients = new ClientFeed(client, objects, pages, TimeProvider.System);
        var drills = new DrillCommands(options, pages, TimeProvider.System, log);
        using var commands = new ProcessCommands(options, cluster, objects, log);
        var handler = new RequestHandler(new Access(token, options.Port), pages, commands, drills, objects,
            new ProcessLogs(options.LogsDir, cluster), new MysteryCommands(options, drills, log, cancellationToken), log);
        var listener = new HealthServerOptions { Address = options.BindAddress, Port = options.Port, Tls = false };
        await using var server = await HealthServer.StartAsync(listener, handler.HandleAsync, logs, cancellationToken);
        // Not before the port is taken: `mk console` must not send the token to another server.
        PemFiles.WritePrivate(options.TokenFile, token);
        await new LoopGroup()
            .Add("cluster", stop => pages.RunWhileOpenAsync(cluster.RunAsync, stop))
            .Add("objects", stop => pages.RunWhileOpenAsync(objects.RunAsync, stop))
            .Add("traffic", stop => pages.RunWhileOpenAsync(traffic.RunAsync, stop))
            .Add("clients", stop => pages.RunWhileOpenAsync(clients.RunAsync, stop))
            .Add("drills", drills.RunAsync)
            .RunAsync(cancellationToken);
    }
}
