using System.Globalization;
using MiniKube.Benchmarks.Cluster;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.Benchmarks.Testing;

/// <summary><c>mk up --simulated</c> with many nodes, through the commands that a user types.</summary>
internal sealed class LargeSimulation(SimulatedCluster cluster, int nodes)
{
    private const int Goal = 60;

    /// <summary>The controllers annotate the nodes and record their Events after the start.</summary>
    private static readonly TimeSpan Settling = TimeSpan.FromSeconds(30);

    /// <param name="idle">How long the CPU usage is measured.</param>
    public async Task RunAsync(TimeSpan idle)
    {
        var up = $"up --simulated --nodes {nodes}";
        Console.WriteLine(new Finding($"mk {up}", await cluster.MkAsync(up), Goal, "s"));
        await RequireUsableAsync();
        var created = await cluster.MkAsync("create deployment web --image=nginx --replicas=100");
        Print("then a Deployment of 100 pods", created + await cluster.MkAsync("rollout status deployment/web"), "s");
        await Task.Delay(Settling, Scratch.Interrupted);
        var host = (await cluster.Open().Monitor.ReadStatusAsync(idle, Scratch.Interrupted))[0];
        Print("CPU of the idle host", host.CpuPercent!.Value, "% of one core");
        Print("memory of the idle host", host.ResidentBytes!.Value / (1024.0 * 1024), "MB");
        Print("mk status", await cluster.MkAsync("status"), "s");
        Print("mk down", await cluster.MkAsync("down"), "s");
        Console.WriteLine(new Finding("mk up again", await cluster.MkAsync("up"), Goal, "s"));
        await RequireUsableAsync();
        Console.WriteLine(new Finding("mk up --nodes 3", await cluster.MkAsync("up --nodes 3"), Goal, "s"));
    }

    private static void Print(string what, double figure, string unit) =>
        Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{what,-58}{figure,8:0.00} {unit}"));

    /// <summary>Throws unless every node can take pods, and none has ever been NotReady.</summary>
    private async Task RequireUsableAsync()
    {
        await using var client = cluster.Open().Connect();
        var all = await client.Resource<Node>().ListAsync(null, null, CancellationToken.None);
        var usable = all.Items.Count(node => node.IsReady && node.PodCidrs.Count > 0 && node.Spec?.Taints is null or []);
        var failures = await client.Resource<Event>()
            .ListAsync(null, new ListOptions { FieldSelector = "reason=NodeNotReady" }, CancellationToken.None);
        if (usable != nodes || failures.Items.Count > 0)
            throw new InvalidDataException($"{usable} of {nodes} nodes can take pods; {failures.Items.Count} Events say NodeNotReady");
    }
}
