using System.ComponentModel;
using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Threading.Channels;
using Microsoft.Extensions.Logging;
using MiniKube.Addons.Console.Configuration;
using MiniKube.Addons.Console.Logging;
using MiniKube.Addons.Console.Watching;
using MiniKube.Machinery.Hosting.Files;

namespace MiniKube.Addons.Console.Commands;

/// <summary>The drill that runs, or the last one, as all pages see it.</summary>
/// <param name="State"><c>running</c>, <c>stopping</c> or <c>ended</c>.</param>
/// <param name="Progress">What <c>mk drill run -o json</c> has printed.</param>
/// <param name="Error">Why it has ended without a verdict.</param>
internal sealed record DrillView(string Name, DateTimeOffset Started, string State, IReadOnlyList<JsonElement> Progress, string Error = "");

/// <summary>Runs <c>mk drill</c> for the tours of the page, one drill at a time. It goes on when the page is closed.</summary>
internal sealed partial class DrillCommands(ConsoleOptions options, OpenPages pages, TimeProvider time, ILogger log)
{
    private const int MaxProgress = 200;
    private const int Terminate = 15;
    private static readonly TimeSpan ListLimit = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan RunLimit = TimeSpan.FromHours(1);

    private readonly Channel<string> _next = Channel.CreateBounded<string>(1);
    private readonly Lock _gate = new();
    private volatile string? _list;
    private DrillView? _drill;
    private int? _process;

    /// <summary>The output of <c>mk drill list -o json</c>; null if it has failed.</summary>
    public async Task<string?> ListAsync(CancellationToken cancellationToken)
    {
        if (_list is { } known) return known;
        var text = "";
        var error = await RunAsync(["drill", "list", "--output=json"], _ => { }, line => text += line, ListLimit, cancellationToken);
        if (error.Length == 0) _list = text;
        else log.DrillsNotListed(error);
        return _list;
    }

    /// <param name="client">Who asks, for the log.</param>
    /// <returns>Why the drill was not started; null if it was.</returns>
    public async Task<string?> StartAsync(string name, string client, CancellationToken cancellationToken)
    {
        var drills = JsonNode.Parse(await ListAsync(cancellationToken) ?? "[]")!.AsArray();
        if (!drills.Any(d => (string?)d!["name"] == name)) return "There is no such drill";
        lock (_gate)
        {
            if (_drill is { State: not "ended" } other) return $"The drill {other.Name} is still running";
            Show(new DrillView(name, time.GetUtcNow(), "running", []));
            _next.Writer.TryWrite(name);
        }

        log.Running($"mk drill run {name}", client);
        return null;
    }

    /// <summary>Does what Ctrl+C does: the drill repairs the cluster and ends.</summary>
    /// <returns>Why it was not stopped; null if it was.</returns>
    public string? Stop()
    {
        lock (_gate)
        {
            if (_process is not { } process || _drill is not { State: "running" }) return "No drill is running";
            _ = Kill(process, Terminate);
            Show(_drill with { State = "stopping" });
            return null;
        }
    }

    /// <summary>Runs the drills that are started, until cancelled. A drill then ends without repairing anything: it would start the
    /// processes that <c>mk down</c> stops.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        await foreach (var name in _next.Reader.ReadAllAsync(cancellationToken))
        {
            var error = await RunAsync(["drill", "run", name, "--output=json", $"--state={options.State}"], Follow, Add, RunLimit,
                cancellationToken);
            lock (_gate) Show(_drill! with { State = "ended", Error = _drill.State == "stopping" ? "The drill was stopped." : error });
        }
    }

    private void Follow(int? process)
    {
        lock (_gate) _process = process;
    }

    private void Add(string line)
    {
        var step = JsonElement.Parse(line);
        lock (_gate) Show(_drill! with { Progress = [.. _drill.Progress.TakeLast(MaxProgress - 1), step] });
    }

    private void Show(DrillView drill)
    {
        _drill = drill;
        pages.Show("drill", JsonSerializer.Serialize(drill, CommandJson.Default.DrillView));
    }

    /// <param name="follow">Gets the id of the process, and null when it has ended.</param>
    /// <returns>What went wrong; empty if the exit code was 0.</returns>
    public async Task<string> RunAsync(string[] arguments, Action<int?> follow, Action<string> read, TimeSpan limit,
        CancellationToken cancellationToken)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        deadline.CancelAfter(limit);
        try
        {
            var start = new ProcessStartInfo(options.Mk, arguments);
            var result = await Programs.FollowAsync(start, id => follow(id), read, deadline.Token);
            var error = result.Error.Trim();
            return result.ExitCode == 0 ? "" : error.Length > 0 ? error : $"exit code {result.ExitCode}";
        }
        catch (Exception e) when (e is Win32Exception or IOException or JsonException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return e is OperationCanceledException ? $"not finished within {limit.TotalMinutes:0} minutes" : e.Message;
        }
        finally
        {
            follow(null);
        }
    }

    [LibraryImport("libc", EntryPoint = "kill")]
    private static partial int Kill(int pid, int signal);
}
