using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Formats.Yaml;

namespace MiniKube.Kubelet.Tests.Resources;

public sealed class MemoryPolicyTests
{
    private const long Gi = 1L << 30;

    private static readonly MemoryPolicy Policy = new()
    {
        HasLimitedSwap = true,
        ThrottlingFactor = 0.5,
        NodeSwapBytes = 4 * Gi,
        AllocatableBytes = 6 * Gi,
    };

    [Theory]
    [InlineData("{requests: {memory: 2Gi}, limits: {memory: 4Gi}}", "", 1 * Gi, "3221225472")]
    [InlineData("{requests: {memory: 2Gi}}", "", 1 * Gi, "4294967296")]
    [InlineData("{requests: {memory: 2Gi}}", "priority: 2000000000", 0, "4294967296")]
    [InlineData("{requests: {memory: 2Gi}}", "resources: {limits: {memory: 3Gi}}", 1 * Gi, null)]
    [InlineData("{requests: {memory: 2Gi}, limits: {memory: 2Gi}}", "", 0, "max")]
    [InlineData("{}", "", 0, "3221225472")]
    public void Swap_and_throttling_follow_from_the_request_and_the_limit(string resources, string more, long swap, string? high)
    {
        var unified = Unified(resources, more, Policy);

        Assert.Equal(($"{swap}", high), (unified["memory.swap.max"], unified.GetValueOrDefault("memory.high")));
    }

    [Fact]
    public void By_default_a_container_has_neither()
    {
        var unified = Unified("{requests: {memory: 2Gi}}", "", MemoryPolicy.Default with { NodeSwapBytes = Gi });

        Assert.Equal(("0", null), (unified["memory.swap.max"], unified.GetValueOrDefault("memory.high")));
    }

    private static Dictionary<string, string> Unified(string resources, string more, MemoryPolicy policy)
    {
        var yaml = $"spec: {{containers: [{{name: c, resources: {resources}}}], {more}}}";
        var pod = ApiJson.FromDocument<Pod>(YamlDocuments.Parse(yaml)[0]);
        var limits = CgroupLimits.ForContainer(pod, pod.Spec!.Containers[0], 8 * Gi, hasCgroupV2: true, canLimitSwap: true, memory: policy);
        return new(limits.Unified, StringComparer.Ordinal);
    }
}
