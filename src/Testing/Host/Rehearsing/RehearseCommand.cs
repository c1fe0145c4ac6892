using System.Text.Json;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Simulated;
using MiniKube.Machinery.Hosting;
using MiniKube.Machinery.Hosting.Options;
using MiniKube.Machinery.Hosting.Release;
using MiniKube.Machinery.Portability;
using MiniKube.Testing.Host.Serving;

namespace MiniKube.Testing.Host.Rehearsing;

/// <summary>The host of <c>mk rehearse</c>. It reads a <see cref="RehearsalRequest"/> and its objects from standard input, and writes
/// <see cref="RehearsalMessage"/>s to standard output. It ends early when standard input is closed.</summary>
internal static class RehearseCommand
{
    public static Task<int> RunAsync()
    {
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(settings: null);
        builder.Services.AddComponent((_, stop) => RehearseAsync(stop));
        return builder.RunAsProcessAsync("mk-testing-host", new LoggingFlags { Verbosity = -1 });
    }

    private static async Task RehearseAsync(CancellationToken cancellationToken)
    {
        var input = new StreamReader(Console.OpenStandardInput());
        if (await input.ReadLineAsync(cancellationToken) is not { } first) return;
        var request = JsonSerializer.Deserialize(first, RehearsalJson.Default.RehearsalRequest)!;
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        using var folder = HostFolder.Create(Path.GetTempPath());
        HandshakeKeys.TrackIn(folder.Path);
        try
        {
            await using var cluster = await CopyCluster.StartAsync(Lines(input, request.Objects), Path.Combine(folder.Path, "copy"),
                new ClusterLog(), stop.Token, request.Release ?? KubernetesVersion.Release);
            var running = new Rehearsal(cluster, request, Send).RunAsync([.. Lines(input, request.Changes)], stop.Token);
            var closed = Task.Factory.StartNew(input.ReadToEnd, CancellationToken.None, TaskCreationOptions.LongRunning,
                TaskScheduler.Default);
            if (await Task.WhenAny(running, closed) == closed) await stop.CancelAsync();
            await running;
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // mk has ended.
        }
        catch (ClusterException e)
        {
            Send(new RehearsalMessage { Error = e.Message });
        }
    }

    private static IEnumerable<string> Lines(StreamReader input, int count) =>
        Enumerable.Range(0, count).Select(_ => input.ReadLine() ?? throw new ClusterException("the copy is incomplete"));

    private static void Send(RehearsalMessage message) =>
        Console.WriteLine(JsonSerializer.Serialize(message, RehearsalJson.Default.RehearsalMessage));
}
