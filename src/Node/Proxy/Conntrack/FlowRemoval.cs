using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Client.WorkQueues;
using MiniKube.Node.Proxy.Commands;
using MiniKube.Node.Proxy.Services;

namespace MiniKube.Node.Proxy.Conntrack;

/// <summary>Runs <c>conntrack -D</c> in the background. Deleting the conntrack entries of 1,000 node ports takes many seconds,
/// and must not delay rule updates or the deletion of entries for removed endpoints.</summary>
public sealed class FlowRemoval(ICommandRunner commands, TimeProvider time, ILogger log)
{
    private readonly WorkQueue<string> _addresses = new(time);
    private readonly WorkQueue<string> _nodePorts = new(time);

    /// <summary>Deletions that are already queued are not added again.</summary>
    public void Add(IEnumerable<IReadOnlyList<string>> deletions)
    {
        foreach (var arguments in deletions)
            (arguments.Contains(ConntrackPlan.NodePort) ? _nodePorts : _addresses).Add(string.Join(' ', arguments));
    }

    /// <summary>Runs until cancelled.</summary>
    public Task RunAsync(CancellationToken cancellationToken) => Task.WhenAll(
        ReconcileLoop.RunAsync(_addresses, 1, RemoveAsync, log, cancellationToken),
        ReconcileLoop.RunAsync(_nodePorts, 1, RemoveAsync, log, cancellationToken));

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
