using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Client.WorkQueues;
using MiniKube.Machinery.Hosting;
using MiniKube.Node.Proxy.Commands;
using MiniKube.Node.Proxy.Services;

namespace MiniKube.Node.Proxy.Conntrack;

/// <summary>Deletes the <see cref="StaleFlows"/> of one address family whenever its UDP ports have changed. It works in the background,
/// because a listing of a large table takes seconds.</summary>
internal sealed class UdpFlowCleanup(IpFamily family, ICommandRunner commands, TimeProvider time, ILogger log)
{
    private static readonly string Listing = typeof(UdpFlowCleanup).Assembly.ReadText("list-udp-flows.sh");

    private readonly FlowRemoval _removal = new(commands, time, log);
    private readonly WorkQueue<string> _changes = new(time, new RetryBackoff(TimeSpan.FromSeconds(1), TimeSpan.FromMinutes(1)));
    private readonly Lock _gate = new();
    private List<ServicePortState> _ports = [];

    /// <summary>The ports as they were before the changes whose flows have not been listed yet.</summary>
    private Dictionary<ServicePortName, ServicePortState> _former = [];

    /// <param name="written">All ports, once the kernel has their rules.</param>
    public void Update(IEnumerable<ServicePortState> written)
    {
        List<ServicePortState> ports = [.. written.Where(port => port.Protocol == "udp")];
        lock (_gate)
        {
            if (ports.Count == _ports.Count && ports.Zip(_ports).All(pair => pair.First.HasSameRules(pair.Second)))
                return;

            foreach (var port in _ports)
                _former.TryAdd(port.Name, port);

            _ports = ports;
        }

        _changes.Add("UDP flows");
    }

    /// <summary>Runs until cancelled.</summary>
    public Task RunAsync(CancellationToken cancellationToken) => Task.WhenAll(
        _removal.RunAsync(cancellationToken), ReconcileLoop.RunAsync(_changes, 1, (_, stop) => CleanAsync(stop), log, cancellationToken));

    private async Task CleanAsync(CancellationToken cancellationToken)
    {
        var result = await commands.RunAsync("sh", ["-c", Listing, "sh", StaleFlows.NameOf(family)], null, cancellationToken);
        if (!result.Error.Contains("flow entries have been shown", StringComparison.Ordinal))
            throw new CommandException($"conntrack -L: {result.Error.Trim()}");

        // The ports are read after the listing, so that the flows to a new endpoint do not look stale.
        List<ServicePortState> ports;
        Dictionary<ServicePortName, ServicePortState> former;
        lock (_gate)
            (ports, former, _former) = (_ports, _former, []);

        var paths = result.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(UdpPath.Parse);
        _removal.Add(StaleFlows.Deletions(paths, ports, former.Values, family));
    }
}
