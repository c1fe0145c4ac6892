using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Client.WorkQueues;
using MiniKube.Node.Proxy.Commands;

namespace MiniKube.Node.Proxy.Conntrack;

/// <summary>Runs <c>conntrack -D</c> in the background. A thousand deletions take many seconds, and must not delay the rules.
/// </summary>
public sealed class FlowRemoval(ICommandRunner commands, TimeProvider time, ILogger log)
{
    private readonly WorkQueue<string> _deletions = new(time);

    /// <summary>Deletions that are already queued are not added again.</summary>
    public void Add(IEnumerable<IReadOnlyList<string>> deletions)
    {
        foreach (var arguments in deletions)
            _deletions.Add(string.Join(' ', arguments));
    }

    /// <summary>Runs until cancelled.</summary>
    public Task RunAsync(CancellationToken cancellationToken) => ReconcileLoop.RunAsync(_deletions, 1, RemoveAsync, log, cancellationToken);

    /// <summary>Discards the output, which can reach 50 MB. conntrack also exits with an error if no entries match.</summary>
    private async Task RemoveAsync(string arguments, CancellationToken cancellationToken)
    {
        try
        {
            string[] command = ["-c", "exec conntrack \"$@\" >/dev/null", "sh", .. arguments.Split(' ')];
            var result = await commands.RunAsync("sh", command, null, cancellationToken);
            if (result.ExitCode != 0 && !result.Error.Contains("0 flow entries", StringComparison.Ordinal))
                log.ConntrackFailed(result.Error.Trim());
        }
        catch (CommandException e)
        {
            log.ConntrackFailed(e.Message);
        }
    }
}
