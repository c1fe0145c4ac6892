using System.Net;

namespace MiniKube.Testing;

/// <summary>A <see cref="PodBehavior"/> that is in force for some pods. It lasts until it is lifted or disposed, or the cluster ends.
/// </summary>
public sealed class PodRule : IAsyncDisposable
{
    private readonly TestCluster _cluster;
    private readonly string _path;

    internal PodRule(TestCluster cluster, string path) => (_cluster, _path) = (cluster, path);

    /// <summary>Lets the pods behave as they would without the rule. Those that have ended stay so. It does nothing the second time.
    /// </summary>
    public async Task LiftAsync(CancellationToken cancellationToken = default)
    {
        try
        {
            await _cluster.SendStepAsync(HttpMethod.Delete, _path, null, cancellationToken).ConfigureAwait(false);
        }
        catch (TestClusterException e) when (e.StatusCode == HttpStatusCode.NotFound)
        {
            // It has been lifted.
        }
    }

    /// <summary>Lifts the rule, unless the cluster has ended.</summary>
    public async ValueTask DisposeAsync()
    {
        try
        {
            await LiftAsync().ConfigureAwait(false);
        }
        catch (Exception e) when (e is ObjectDisposedException or TestClusterException { StatusCode: null })
        {
            // The rule has ended with its cluster. An error here would hide that of the test.
        }
    }
}
