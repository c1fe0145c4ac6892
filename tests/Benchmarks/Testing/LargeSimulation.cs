using System.Diagnostics;
using System.Globalization;
using MiniKube.Benchmarks.Cluster;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Benchmarks.Testing;

/// <summary><c>mk up --simulated</c> with many nodes, through the commands that a user types.</summary>
/// <param name="mk">The path of the program.</param>
internal sealed class LargeSimulation(string mk, int nodes, string folder)
{
    private const int Goal = 60;

    /// <summary>The controllers annotate the nodes and record their Events after the start.</summary>
    private static readonly TimeSpan Settling = TimeSpan.FromSeconds(30);

    private readonly ClusterPaths _paths = new(Directory.CreateDirectory(folder).FullName);

    /// <param name="idle">How long the CPU usage is measured.</param>
    public async Task RunAsync(TimeSpan idle)
    {
        try
        {
            var up = $"up --simulated --nodes {nodes}";
            Console.WriteLine(new Finding($"mk {up}", await MkAsync(up), Goal, "s"));
            await RequireUsableAsync();
            var created = await MkAsync("create deployment web --image=nginx --replicas=100");
            Print("then a Deployment of 100 pods", created + await MkAsync("rollout status deployment/web"), "s");
            await Task.Delay(Settling, Scratch.Interrupted);
            var host = (await Open().ReadStatusAsync(idle, Scratch.Interrupted))[0];
            Print("CPU of the idle host", host.CpuPercent!.Value, "% of one core");
            Print("memory of the idle host", host.ResidentBytes!.Value / (1024.0 * 1024), "MB");
            Print("mk status", await MkAsync("status"), "s");
            Print("mk down", await MkAsync("down"), "s");
            Console.WriteLine(new Finding("mk up again", await MkAsync("up"), Goal, "s"));
            await RequireUsableAsync();
            Console.WriteLine(new Finding("mk up --nodes 3", await MkAsync("up --nodes 3"), Goal, "s"));
        }
        finally
        {
            if (File.Exists(_paths.SpecFile)) await MkAsync("down --wipe", CancellationToken.None);
        }
    }

    private static void Print(string what, double figure, string unit) =>
        Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{what,-58}{figure,8:0.00} {unit}"));

    private LocalCluster Open() => LocalCluster.Open(_paths, TimeProvider.System);

    /// <summary>Throws unless every node can take pods, and none has ever been NotReady.</summary>
    private async Task RequireUsableAsync()
    {
        await using var client = Open().Connect();
        var all = await client.Resource<Node>().ListAsync(null, null, CancellationToken.None);
        var usable = all.Items.Count(node => node.IsReady && node.PodCidrs.Count > 0 && node.Spec?.Taints is null or []);
        var failures = await client.Resource<Event>()
            .ListAsync(null, new ListOptions { FieldSelector = "reason=NodeNotReady" }, CancellationToken.None);
        if (usable != nodes || failures.Items.Count > 0)
            throw new InvalidDataException($"{usable} of {nodes} nodes can take pods; {failures.Items.Count} Events say NodeNotReady");
    }

    private Task<double> MkAsync(string arguments) => MkAsync(arguments, Scratch.Interrupted);

    /// <summary>Returns the seconds that the command took. With KUBECONFIG set, the user's own file stays as it is.</summary>
    private async Task<double> MkAsync(string arguments, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        var clock = Stopwatch.StartNew();
        (await Tool.RunAsync(mk, arguments.Split(' '), environment: [("MK_STATE", _paths.Root), ("KUBECONFIG", _paths.AdminKubeconfig)],
            cancellationToken: cancellationToken)).Require();
        return clock.Elapsed.TotalSeconds;
    }
}
