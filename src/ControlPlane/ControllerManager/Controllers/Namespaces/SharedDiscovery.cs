using System.Diagnostics.CodeAnalysis;
using MiniKube.Machinery.Client.Discovery;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.Namespaces;

/// <summary>Reads discovery once for all callers that wait at the same time. A caller gets the result of a read that began after its call,
/// because an earlier one could miss a new resource.</summary>
[SuppressMessage("Design", "CA1001", Justification = "A semaphore without a wait handle holds nothing.")]
internal sealed class SharedDiscovery(KubeClient client)
{
    private readonly ApiDiscovery _discovery = new(client);
    private readonly SemaphoreSlim _reading = new(1);
    private long _begun;
    private (long Number, DiscoveredResources Found) _latest = (0, new([], []));

    public async Task<DiscoveredResources> ReadAsync(CancellationToken cancellationToken)
    {
        var earlier = Interlocked.Read(ref _begun);
        await _reading.WaitAsync(cancellationToken);
        try
        {
            if (_latest.Number <= earlier) _latest = (Interlocked.Increment(ref _begun), await _discovery.ReadAsync(cancellationToken));
            return _latest.Found;
        }
        finally
        {
            _reading.Release();
        }
    }
}
