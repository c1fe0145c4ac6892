using static MiniKube.Kubelet.Tests.Samples;

namespace MiniKube.Kubelet.Tests.Volumes;

public sealed class MemorySizeTests
{
    [Theory]
    [InlineData("", null, 1024)]
    [InlineData("64Mi", null, 64)]
    [InlineData("64Mi,32Mi", null, 96)]
    [InlineData("64Mi,", null, 1024)]
    [InlineData("64Mi", "1Mi", 1)]
    [InlineData("64Mi", "1Gi", 64)]
    [InlineData("64Mi", "0", 64)]
    [InlineData("8Gi", "4Gi", 1024)]
    public void A_volume_in_memory_has_the_least_of_the_limits(string ofContainers, string? sizeLimit, long mebibytes)
    {
        var pod = Pod([.. ofContainers.Split(',').Select((limit, i) => Container($"c{i}") with
        {
            Resources = new ResourceRequirements { Limits = limit.Length > 0 ? Memory(limit) : null },
        })]);
        var source = new EmptyDirVolumeSource { Medium = "Memory" };
        if (sizeLimit is not null) source = source with { SizeLimit = Quantity.Parse(sizeLimit) };
        Assert.Equal(mebibytes << 20, EmptyDirType.MemorySize(pod, source, Memory("1Gi")));
    }

    private static Dictionary<string, Quantity> Memory(string amount) => new() { ["memory"] = Quantity.Parse(amount) };
}
