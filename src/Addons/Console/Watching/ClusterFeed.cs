using System.Collections.Frozen;
using System.ComponentModel;
using System.Diagnostics;
using System.Text.Json;
using System.Text.Json.Nodes;
using Microsoft.Extensions.Logging;
using MiniKube.Addons.Console.Configuration;
using MiniKube.Addons.Console.Logging;
using MiniKube.Machinery.Hosting.Files;

namespace MiniKube.Addons.Console.Watching;

/// <summary>Passes on what <c>mk watch</c> sees: the processes, what does not work, and what has happened.</summary>
internal sealed class ClusterFeed(ConsoleOptions options, OpenPages pages, TimeProvider time, ILogger log)
{
    private const string ConnectionsTo = "connections to ";
    private const int MaxReported = 1000;
    private static readonly TimeSpan Retry = TimeSpan.FromSeconds(2);

    /// <summary>The latest changes. Faults that still last are reported again whenever the observation starts anew.</summary>
    private readonly Queue<string> _reported = [];

    /// <summary>The commands that <c>mk</c> has for processes.</summary>
    public IReadOnlySet<string> Verbs { get; private set; } = FrozenSet<string>.Empty;

    /// <summary>The names of the processes, and of the nodes, which stand for everything on them. Those of other machines are left out.
    /// </summary>
    public IReadOnlySet<string> Processes { get; private set; } = FrozenSet<string>.Empty;

    /// <summary>How many connections each node has sent to each endpoint. Null unless the cluster consists of machines, whose proxies tell
    /// only their own agents.</summary>
    public Dictionary<(string Node, string Endpoint), double>? Connections { get; private set; }

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            var problem = await WatchAsync(cancellationToken);
            log.WatchEnded(problem);
            await Task.Delay(Retry, time, cancellationToken);
        }
    }

    /// <summary>Returns when the program has ended, with the reason.</summary>
    private async Task<string> WatchAsync(CancellationToken cancellationToken)
    {
        var start = new ProcessStartInfo(options.Mk, ["watch", "--output=json", "--summarize", $"--state={options.State}"]);
        try
        {
            return (await Programs.FollowAsync(start, started: null, Show, cancellationToken)).Error.Trim();
        }
        catch (Exception e) when (e is Win32Exception or IOException or JsonException)
        {
            return e.Message;
        }
    }

    internal void Show(string line)
    {
        using var view = JsonDocument.Parse(line);
        var root = view.RootElement;
        Verbs = root.GetProperty("verbs").EnumerateArray().Select(v => v.GetString()!).ToFrozenSet();
        var all = root.GetProperty("processes").EnumerateArray().ToList();
        Connections = root.TryGetProperty("machines", out var machines) && machines.GetArrayLength() > 0 ? ConnectionsOf(all) : null;
        var processes = all.FindAll(p => !p.TryGetProperty("remote", out var remote) || !remote.GetBoolean());
        var nodes = processes.Select(p => p.TryGetProperty("node", out var node) ? node.GetString()! : "").Where(name => name.Length > 0);
        Processes = processes.Select(p => p.GetProperty("name").GetString()!).Concat(nodes).ToFrozenSet();
        Publish(JsonObject.Create(root)!);
    }

    /// <summary>A change can be older than the first view that shows it, so <c>seen</c> tells the page which view that is.</summary>
    private void Publish(JsonObject view)
    {
        var viewTime = view["time"]!.GetValue<DateTimeOffset>();
        List<string> entries = [];
        foreach (var change in view["changes"]!.AsArray())
        {
            var reported = change!.ToJsonString();
            if (_reported.Contains(reported)) continue;

            _reported.Enqueue(reported);
            if (_reported.Count > MaxReported) _reported.Dequeue();
            change["seen"] = viewTime;
            entries.Add(change.ToJsonString());
        }

        pages.Append(entries);
        pages.ShowView(viewTime, view.ToJsonString());
    }

    private static Dictionary<(string Node, string Endpoint), double> ConnectionsOf(List<JsonElement> processes) => (
        from proxy in processes
        where proxy.GetProperty("kind").ValueEquals("proxy")
        from number in proxy.GetProperty("numbers").EnumerateObject()
        where number.Name.StartsWith(ConnectionsTo, StringComparison.Ordinal)
        select ((proxy.GetProperty("node").GetString()!, number.Name[ConnectionsTo.Length..]), number.Value.GetDouble())).ToDictionary();
}
