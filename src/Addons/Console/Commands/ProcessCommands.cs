using System.Collections.Frozen;
using System.ComponentModel;
using System.Diagnostics;
using Microsoft.Extensions.Logging;
using MiniKube.Addons.Console.Configuration;
using MiniKube.Addons.Console.Logging;
using MiniKube.Addons.Console.Watching;
using MiniKube.Machinery.Hosting.Files;

namespace MiniKube.Addons.Console.Commands;

/// <param name="From">The other process for <c>cut</c>; null for all.</param>
internal sealed record CommandRequest(string Verb, IReadOnlyList<string> Names, string? From);

internal sealed record CommandResult(string Command, int ExitCode, string Output);

/// <summary>Runs the commands of <c>mk</c> that the page shows. Verbs and names are those that <c>mk</c> reported, and no shell is
/// involved.</summary>
internal sealed class ProcessCommands(ConsoleOptions options, ClusterFeed cluster, ObjectFeed objects, ILogger log) : IDisposable
{
    private const int MaxOutput = 4096;

    /// <summary>A member of the store is restarted, and its data copied, before and after its disk is full.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(5);

    private readonly SemaphoreSlim _seats = new(4);

    /// <summary>Null if there is no such verb or process.</summary>
    /// <param name="client">Who asks, for the log.</param>
    public async Task<CommandResult?> RunAsync(CommandRequest request, string client)
    {
        // In a large cluster, `mk watch` does not name the nodes.
        var nodes = (request.Names ?? []).Where(name => options.Simulated && name is not null && objects.Inventory.IsSimulatedNode(name));
        if (Arguments(request, cluster.Verbs, cluster.Processes.Concat(nodes).ToHashSet()) is not { } arguments) return null;
        var command = "mk " + string.Join(' ', arguments);
        log.Running(command, client);
        if (!await _seats.WaitAsync(Timeout)) return new CommandResult(command, 1, "error: other commands are still running");
        try
        {
            // It goes on when the page is closed: half a command would be worse.
            using var limit = new CancellationTokenSource(Timeout);
            return await RunAsync(command, arguments, MaxOutput, limit.Token);
        }
        finally
        {
            _seats.Release();
        }
    }

    /// <summary>Runs <c>mk trace</c> for a pod. Each name follows a prefix, so it cannot become a flag.</summary>
    public async Task<CommandResult> TraceAsync(string ns, string pod, bool showsAll, CancellationToken cancellationToken)
    {
        await _seats.WaitAsync(cancellationToken);
        try
        {
            return await RunAsync("mk trace", ["trace", $"pod/{pod}", $"--namespace={ns}", $"--all={showsAll}", "--output=json"],
                int.MaxValue, cancellationToken);
        }
        finally
        {
            _seats.Release();
        }
    }

    public void Dispose() => _seats.Dispose();

    /// <summary>The words behind <c>mk</c>; null if there is no such verb or process.</summary>
    internal static IReadOnlyList<string>? Arguments(CommandRequest request, IReadOnlySet<string> verbs, IReadOnlySet<string> processes)
    {
        var isKnown = request.Verb is not null && verbs.Contains(request.Verb) && request.Names is { Count: > 0 }
            && request.Names.All(n => n is not null && processes.Contains(n))
            && (request.From is null || (request.Verb == "cut" && processes.Contains(request.From)));
        return !isKnown ? null : [request.Verb!, .. request.Names, .. request.From is null ? [] : new[] { "--from", request.From }];
    }

    private async Task<CommandResult> RunAsync(string command, IReadOnlyList<string> arguments, int maxOutput,
        CancellationToken cancellationToken)
    {
        var start = new ProcessStartInfo(options.Mk, [.. arguments, $"--state={options.State}"]);
        try
        {
            var result = await Programs.RunAsync(start, input: null, cancellationToken);
            var text = (result.Output + result.Error).Trim();
            return new CommandResult(command, result.ExitCode, text.Length > maxOutput ? text[..maxOutput] : text);
        }
        catch (Exception e) when (e is Win32Exception or OperationCanceledException)
        {
            return new CommandResult(command, 1,
                e is OperationCanceledException ? $"not finished within {Timeout.TotalSeconds:0}s" : e.Message);
        }
    }
}
