using MiniKube.Node.Kubelet.Runtime;
using MiniKube.Node.Kubelet.Stats;

namespace MiniKube.Node.Kubelet.Server;

/// <summary>What the node, its pods and their containers use, in the formats of the kubelet's port.</summary>
/// <param name="cores">With <paramref name="memoryBytes"/>, the capacity of the node.</param>
public sealed class StatsSummary(SummaryReader summaries, double cores, long memoryBytes)
{
    /// <summary>The document of <c>/stats/summary</c>.</summary>
    public async Task<byte[]> SummaryAsync(bool onlyCpuAndMemory, CancellationToken cancellationToken) =>
        (await summaries.ReadAsync(isComplete: !onlyCpuAndMemory, cancellationToken)).ToJson();

    /// <summary>The metrics of <c>/metrics/resource</c>, in the Prometheus text format.</summary>
    public async Task<string> ResourceMetricsAsync(CancellationToken cancellationToken) =>
        await ReadAsync(isComplete: false, cancellationToken) is { } samples ? ResourceMetrics.Render(samples) : ResourceMetrics.Failed;

    /// <summary>The metrics of <c>/metrics/cadvisor</c>.</summary>
    public async Task<string> CadvisorMetricsAsync(CancellationToken cancellationToken) =>
        await ReadAsync(isComplete: true, cancellationToken) is { } samples
            ? CadvisorMetrics.Render(samples, cores, memoryBytes)
            : ResourceMetrics.Failed;

    private async Task<IReadOnlyList<CgroupSample>?> ReadAsync(bool isComplete, CancellationToken cancellationToken)
    {
        try
        {
            return await summaries.ReadCgroupsAsync(isComplete, cancellationToken);
        }
        catch (RuntimeException)
        {
            return null; // the node's Ready condition has the reason
        }
    }
}
