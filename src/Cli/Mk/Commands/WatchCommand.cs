using System.CommandLine;
using System.Text;
using Microsoft.Win32.SafeHandles;
using MiniKube.Cli.Mk.Doctor;
using MiniKube.Cli.Mk.Mysteries;
using MiniKube.Cli.Mk.Needs;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Cli.Mk.Printing;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Observation;
using MiniKube.Machinery.Cluster.Status;
using MiniKube.Machinery.Hosting.Loops;

namespace MiniKube.Cli.Mk.Commands;

/// <summary><c>mk watch</c>: the state of the cluster once a second, for people, or as JSON for the console.</summary>
public static class WatchCommand
{
    public static Command Build(TimeProvider time)
    {
        var output = new Option<string?>("--output", "-o")
        {
            Description = "output format: json, one document per line",
            HelpName = "FORMAT",
        };
        var summarize = new Option<bool?>("--summarize")
        {
            Description = $"summarize more than {NodeSummary.MaxListed} simulated nodes (default true, but false with -o json)",
        };
        var state = StateOption.Create();
        var command = new Command("watch", "Watch all processes, what does not work, and what has happened; q quits")
        {
            output, summarize, state,
        };
        command.WorksEverywhere();
        command.SetAction((result, cancellationToken) =>
        {
            var format = result.GetValue(output);
            if (format is not (null or "json")) throw new CommandException($"unknown output format \"{format}\"; the only one is json");
            var cluster = result.OpenCluster(state, time);
            var verbs = result.RootCommandResult.Command.Subcommands.Where(c => c.WorksIn(cluster.Kind)).Select(c => c.Name)
                .ToHashSet(StringComparer.Ordinal);
            return WatchAsync(cluster, format, result.GetValue(summarize) ?? format is null, verbs, time, cancellationToken);
        });
        return command;
    }

    private static async Task WatchAsync(LocalCluster cluster, string? format, bool summarizes, HashSet<string> verbs, TimeProvider time,
        CancellationToken cancellationToken)
    {
        // A worker may not read pods.
        await using var client = cluster.Spec.IsWorker ? null : cluster.Connect();
        var objects = client is null ? null : new WatchedObjects(client, time) { Summarizes = summarizes };
        var kind = cluster.Kind.Commands();
        var screen = new WatchScreen(objects, kind.HintPrefix);
        Func<ClusterView, string> show = format is null
            ? screen.Next
            : v => ViewDocument.Of(v, verbs, kind.Shell) + "\n";
        var harms = new HarmWatch(cluster, () => MysteryState.IsUnsolved(cluster.Paths), time);
        var observer = new ClusterObserver(cluster, time) { Summarizes = summarizes, Harms = () => harms.Latest };
        var loops = new LoopGroup(time).Add("views", stop => PrintAsync(observer, show, stop)).Add("harms", harms.RunAsync);
        if (format is null && objects is not null) loops.Add("objects", objects.RunAsync);
        await RunAsync(loops, format is null && !Console.IsInputRedirected && !Console.IsOutputRedirected, cancellationToken);
    }

    private static async Task RunAsync(LoopGroup loops, bool readsKeys, CancellationToken cancellationToken)
    {
        using var quit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var running = loops.RunAsync(quit.Token);
        if (readsKeys)
        {
            // Reading a key cannot be cancelled, so it is not one of the loops. Its thread ends with the process.
            await Task.WhenAny(running,
                Task.Factory.StartNew(WaitForQuitKey, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default));
            await quit.CancelAsync();
        }

        try
        {
            await running;
        }
        catch (LoopException e) when (e.GetBaseException() is IOException)
        {
            // Nobody reads it any more.
        }
    }

    private static void WaitForQuitKey()
    {
        while (Console.ReadKey(intercept: true).KeyChar != 'q') continue;
    }

    private static async Task PrintAsync(ClusterObserver observer, Func<ClusterView, string> show, CancellationToken cancellationToken)
    {
        // Unlike the console's own stream, this one reports that its reader has ended.
        await using var output = new FileStream(new SafeFileHandle(1, ownsHandle: false), FileAccess.Write, bufferSize: 0);
        await observer.RunAsync(async (view, stop) => await output.WriteAsync(Encoding.UTF8.GetBytes(show(view)), stop), cancellationToken);
    }
}
