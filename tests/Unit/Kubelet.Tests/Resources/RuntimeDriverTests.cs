using Microsoft.Extensions.Time.Testing;
using MiniKube.Node.Kubelet;

namespace MiniKube.Kubelet.Tests.Resources;

/// <summary>The kubelet uses the cgroup driver that the runtime reports.</summary>
public sealed class RuntimeDriverTests
{
    private readonly FakeTimeProvider _time = new();

    [Theory]
    [InlineData(null, CgroupDriver.Systemd, CgroupDriver.Systemd)]
    [InlineData(null, CgroupDriver.Cgroupfs, CgroupDriver.Cgroupfs)]
    [InlineData(Cri.CgroupDriver.Cgroupfs, CgroupDriver.Systemd, CgroupDriver.Cgroupfs)]
    [InlineData(Cri.CgroupDriver.Systemd, CgroupDriver.Cgroupfs, CgroupDriver.Systemd)]
    public async Task The_answer_of_the_runtime_overrides_the_flag(Cri.CgroupDriver? answer, CgroupDriver flag, CgroupDriver expected) =>
        Assert.Equal(expected, await new RuntimeDriver(_ => Task.FromResult(answer), _time).FindAsync(flag, CancellationToken.None));

    [Fact]
    public async Task The_kubelet_restarts_if_a_late_runtime_has_the_other_driver()
    {
        var calls = 0;
        var driver = new RuntimeDriver(_ => ++calls < 3
            ? throw new RuntimeException("Unavailable", "no socket")
            : Task.FromResult<Cri.CgroupDriver?>(Cri.CgroupDriver.Systemd), _time);
        Assert.Null(await driver.FindAsync(CgroupDriver.Cgroupfs, CancellationToken.None));

        var watching = driver.WatchAsync(CgroupDriver.Cgroupfs, CancellationToken.None);
        _time.Advance(TimeSpan.FromSeconds(1));

        await Assert.ThrowsAsync<RestartException>(() => watching);
    }
}
