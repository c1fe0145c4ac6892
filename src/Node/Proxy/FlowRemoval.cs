using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Client.WorkQueues;
using MiniKube.Node.Proxy.Commands;
using MiniKube.Node.Proxy.Services;

namespace MiniKube.Node.Proxy;

/// <summary>Applies a <see cref="ConntrackPlan"/> in the background. Deleting the conntrack entries of 1,000 node ports takes many seconds,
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

    /// <summary>Exit code 1 of conntrack means that there was nothing to forget.</summary>
    private async Task RemoveAsync(string arguments, CancellationToken cancellationToken)
    {
        try
        {
            var result = await commands.RunAsync("conntrack", arguments.Split(' '), null, cancellationToken);
            if (result.ExitCode != 0 && !result.Error.Contains("0 flow entries", StringComparison.Ordinal))
                log.ConntrackFailed(result.Error.Trim());
        }
        catch (CommandException e)
        {
            log.ConntrackFailed(e.Message);
        }
    }
}
