using Microsoft.Extensions.Time.Testing;
using MiniKube.ControllerManager.Tests.World;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Types.Core;
using static MiniKube.ControllerManager.Tests.Scenario;

namespace MiniKube.ControllerManager.Tests;

public sealed class QuotaFlowTests
{
    [Fact]
    public async Task A_terminating_pod_is_counted_until_its_grace_period_ends()
    {
        var time = new FakeTimeProvider(Now);
        await using var world = new ControllerWorld(time: time);
        var pod = WholePod("stuck").Deleting();
        await world.CreateAsync(pod with { Metadata = pod.Metadata! with { DeletionGracePeriodSeconds = 10 } });
        await world.UntilCachedAsync<Pod>(_ => true);
        var hard = new Dictionary<string, Quantity> { ["pods"] = new("5") };
        await world.CreateAsync(new ResourceQuota { Metadata = new() { Namespace = "default", Name = "q" }, Spec = new() { Hard = hard } });
        await UntilUsedAsync(1);
        await world.UntilCollectorHasSeenAsync(m => new ConfigMap { Metadata = m });

        time.Advance(TimeSpan.FromSeconds(11));

        await UntilUsedAsync(0);

        Task UntilUsedAsync(int pods) => world.UntilCachedAsync<ResourceQuota>(q => q.Status?.Used?["pods"].Value == pods);
    }
}
