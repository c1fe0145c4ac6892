namespace MiniKube.Kubelet.Tests.Containers;

public sealed class MaskedPathsTests : IDisposable
{
    private readonly DirectoryInfo _cpus = Directory.CreateTempSubdirectory("mk-kubelet-test-");

    public void Dispose() => _cpus.Delete(recursive: true);

    [Fact]
    public void The_throttling_counters_are_masked_for_each_cpu_that_has_them()
    {
        _cpus.CreateSubdirectory("cpu0");
        var counters = _cpus.CreateSubdirectory("cpu1/thermal_throttle").FullName;
        Assert.Equal([counters], MaskedPaths.Find(_cpus.FullName).Where(p => p.EndsWith("thermal_throttle", StringComparison.Ordinal)));
    }
}
