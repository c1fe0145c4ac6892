using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Client.WorkQueues;
using MiniKube.Node.Proxy.Commands;

namespace MiniKube.Node.Proxy.Composition;

/// <summary>Checks rules beside the loop that writes them, so that a check never delays a change.</summary>
/// <param name="suspect">Asks that loop to call <see cref="ConfirmLossAsync"/>.</param>
internal sealed class RuleChecks(IEnumerable<IKernelRules> rules, Action suspect, TimeProvider time, ILogger log)
{
    private readonly WorkQueue<string> _queue = new(time);

    public void Request() => _queue.Add("check");

    public Task RunAsync(CancellationToken cancellationToken) => ReconcileLoop.RunAsync(_queue, 1, CheckAsync, log, cancellationToken);

    /// <returns>Whether the rules have to be written again.</returns>
    public async Task<bool> ConfirmLossAsync(CancellationToken cancellationToken)
    {
        var isLost = (await Task.WhenAll(rules.Select(each => each.ConfirmLossAsync(cancellationToken)))).Contains(true);
        if (isLost) log.RulesLost();
        return isLost;
    }

    private async Task CheckAsync(string _, CancellationToken cancellationToken)
    {
        if ((await Task.WhenAll(rules.Select(each => each.LooksIntactAsync(cancellationToken)))).Contains(false)) suspect();
    }
}
