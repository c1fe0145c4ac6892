using System.Collections.Concurrent;

namespace MiniKube.Scheduler.Tests.Devices;

/// <summary>No device is given twice, and none is lost.</summary>
public sealed class DeviceFailureTests : DeviceCluster
{
    /// <summary>No watch reports claims. The leader is cut off after eight allocations, with the other sixteen on their way. Four of those
    /// arrive just after its successor has listed the claims, and the rest when more important pods have taken their devices.</summary>
    [Fact]
    public async Task The_leader_dies_during_allocations_and_its_writes_arrive_late()
    {
        for (var i = 1; i <= 3; i++) PutCards($"node-{i}", 8);
        for (var i = 0; i < 24; i++) PutPodAndClaim($"p{i}");
        Cluster.Silent = "resourceclaims";
        var (late, passed) = (new ConcurrentQueue<Func<int>>(), 0);
        Cluster.Fault = (request, apply) =>
        {
            if (request.EndsWith("/binding", StringComparison.Ordinal)) return FakeCluster.NoAnswer;
            if (!IsAllocation(request) || ++passed <= 8) return null;
            late.Enqueue(apply);
            return FakeCluster.NoAnswer;
        };
        var kill = StartScheduler();
        await UntilAsync(() => late.Count == 16);
        await kill();

        for (var i = 24; i < 40; i++)
        {
            PutClaim($"p{i}");
            PutPod($"p{i}", $"priority: 1, resourceClaims: [{{name: c, resourceClaimName: p{i}}}]");
        }

        Cluster.Fault = (request, _) =>
        {
            while (request.StartsWith($"PUT {Claims}", StringComparison.Ordinal) && late.Count > 12 && late.TryDequeue(out var write))
                write();
            return null;
        };
        StartScheduler();
        await UntilAsync(() => Cluster.Placed() >= 24);
        var answers = late.Select(write => write()).ToList();

        AssertSoundHistory();
        Assert.Equal(Enumerable.Repeat(409, 12), answers);
        Assert.All(Enumerable.Range(0, 40).Select(i => $"p{i}"),
            pod => Assert.Equal(Cluster.NodeOf(pod), DevicesOf(Claim(pod)).SingleOrDefault()?.Split('/')[0]));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_write_that_timed_out_keeps_its_device_only_if_it_was_stored(bool isStored)
    {
        PutCards("node-1", 1);
        PutPodAndClaim("first");
        PutClaim("second");
        Cluster.Silent = "resourceclaims";
        Func<int>? write = null;
        Cluster.Fault = (request, apply) =>
        {
            if (request != $"PUT {Claims}/first/status") return null;
            if (isStored) apply();
            write = apply;
            return 504;
        };
        StartScheduler();
        await EventAsync("writing resource claims");
        Cluster.Delete($"{Pods}/first");
        PutUser("second", "second");
        await (isStored ? EventAsync("cannot allocate all claims") : NodeOfAsync("second"));
        Assert.Equal(409, write!());
        AssertSoundHistory();

        Cluster.Silent = null;
        Cluster.Delete($"{Claims}/first");
        Assert.Equal("node-1", await NodeOfAsync("second"));
    }

    [Theory]
    [InlineData("resourceClaims: [{name: c, resourceClaimName: c}]")]
    [InlineData("containers: [{name: c, resources: {requests: {example.com/card: '1'}}}]")]
    public async Task After_a_failed_binding_the_device_is_given_back_if_the_pod_must_go_elsewhere(string spec)
    {
        PutClaim("c");
        PutPod("p", spec);
        FailFirstBinding(isStored: false);
        Assert.Equal("node-2", await NodeOfAsync("p"));
        Cluster.Put("/api/v1/nodes", Make.Node("node-1"));
        PutPodAndClaim("next");
        Assert.Equal("node-1", await NodeOfAsync("next"));
        AssertSoundHistory();
    }

    [Fact]
    public async Task A_pod_whose_binding_only_seemed_to_fail_keeps_its_device()
    {
        PutPodAndClaim("p");
        Cluster.Silent = "pods";
        FailFirstBinding(isStored: true);
        await EventAsync("deallocation of ResourceClaim completed");
        Assert.Equal(["node-1/card-0"], DevicesOf(Claim("p")));
        AssertSoundHistory();
    }

    private static bool IsAllocation(string request) =>
        request.StartsWith($"PUT {Claims}", StringComparison.Ordinal) && request.EndsWith("/status", StringComparison.Ordinal);

    /// <summary>Starts a scheduler. While it binds a pod to node-1, that node fills up, and node-2 gets a device.</summary>
    private void FailFirstBinding(bool isStored)
    {
        PutCards("node-1", 1);
        Cluster.Fault = (request, apply) =>
        {
            if (!request.EndsWith("/binding", StringComparison.Ordinal)) return null;
            Cluster.Fault = (_, _) => null;
            Cluster.Put("/api/v1/nodes", Make.Node("node-1", pods: 0));
            PutCards("node-2", 1);
            if (isStored) apply();
            return 504;
        };
        StartScheduler();
    }
}
