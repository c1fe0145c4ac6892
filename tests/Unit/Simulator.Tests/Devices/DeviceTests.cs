using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Devices;
using MiniKube.Node.Simulator.Devices;
using MiniKube.Node.Simulator.Nodes;
using MiniKube.Simulator.Tests.Pods;

namespace MiniKube.Simulator.Tests.Devices;

public sealed class DeviceTests
{
    private static readonly NodeGpus Gpus = new("node-1", SimulatedGpus.Parse("4,linked=2,resource=a.b/gpu")!, Failed: 0b0001);

    [Theory]
    [InlineData("", "count must be")]
    [InlineData("65", "count must be a number from 1 to 64")]
    [InlineData("4,count=4", "count is given twice")]
    [InlineData("4,linked=8", "linked must be a number from 1 to 4")]
    [InlineData("4,A100", "\"A100\" is unknown")]
    [InlineData("model=a b", "model must be")]
    [InlineData("memory=80GB", "memory must be")]
    [InlineData("resource=cpu", "resource must be")]
    public void A_wrong_setting_is_named(string text, string error) =>
        Assert.StartsWith($"--gpus: {error}", SimulatedGpus.Validate(text), StringComparison.Ordinal);

    [Fact]
    public void An_annotation_for_a_GPU_that_does_not_exist_is_named()
    {
        var problems = new NodePlan(new() { Gpus = "2" })
            .Problems(new() { Metadata = new() { Annotations = PodRun.Annotations("failed.gpu-1=true failed.gpu-2=true") } });
        Assert.Contains("failed.gpu-2 is unknown; this node accepts \"dead\"", Assert.Single(problems), StringComparison.Ordinal);
    }

    [Fact]
    public void Pods_get_healthy_linked_GPUs_that_nobody_else_has()
    {
        var assignments = new GpuAssignments();
        List<Pod> pods = [.. "abc".Select(uid => Asking(uid == 'a' ? 2 : 1).Pod with { Metadata = new() { Uid = $"{uid}" } })];
        string Ids(Pod pod) => string.Join(' ', assignments.Reserve(pod, Gpus, () => pods).Held.Select(device => device.Id));

        Assert.Equal(["gpu-2 gpu-3", "gpu-1", "", "gpu-2 gpu-3"], pods.Append(pods[0]).Select(Ids));
        pods.RemoveAt(1);
        Assert.Equal("gpu-1", Ids(pods[1]));
    }

    [Fact]
    public void After_a_restart_a_pod_is_rejected_if_others_hold_the_GPUs()
    {
        var (first, second) = (Asking(2), Asking(2));
        first.Devices = new GpuAssignments().Reserve(first.Pod, Gpus, () => []);
        first.Play();

        second.Devices = new GpuAssignments().Reserve(second.Pod, Gpus, () => [first.Pod with { Metadata = new() { Uid = "first" } }]);
        second.Play();

        Assert.Equal(("Failed", "UnexpectedAdmissionError"), (second.Pod.Phase, second.Pod.Status!.Reason));
        Assert.True(second.Pod.Status is { Conditions: null, ContainerStatuses: null, HostIP: null });
        Assert.Contains("Requested: 2, Available: 1", Assert.Single(second.Warnings), StringComparison.Ordinal);
    }

    [Fact]
    public void A_pod_starts_when_its_claim_of_any_driver_is_reserved_for_it()
    {
        var run = new PodRun("{'resourceClaims': [{'name': 'c', 'resourceClaimName': 'cards'}], "
            + "'containers': [{'name': 'app', 'resources': {'claims': [{'name': 'c', 'request': 'r'}]}}]}");
        var claims = new Dictionary<string, ResourceClaim?> { ["cards"] = new() };
        run.Devices = PodDevices.None.With(run.Pod, claims);
        Assert.Equal("0s Pending app:ContainerCreating", run.Play());
        Assert.StartsWith("FailedPrepareDynamicResources", Assert.Single(run.Warnings), StringComparison.Ordinal);

        claims["cards"] = PodRun.Parse<ResourceClaim>("{'status': {'reservedFor': [{'uid': 'u'}], 'allocation': {'devices': {'results': "
            + "[{'request': 'r/big', 'driver': 'd', 'pool': 'p', 'device': 'card-0'}, {'request': 'other', 'device': 'card-1'}]}}}}");
        run.Devices = PodDevices.None.With(run.Pod, claims);
        run.Play();

        Assert.True(run.Pod.IsReady);
        var resource = Assert.Single(run.Pod.Status!.ContainerStatuses![0].AllocatedResourcesStatus!);
        Assert.Equal(["claim:c/r d/p/card-0 Unknown"], resource.Resources!.Select(d => $"{resource.Name} {d.ResourceID} {d.Health}"));
    }

    private static PodRun Asking(int count) =>
        new($$"""{'containers': [{'name': 'app', 'resources': {'requests': {'a.b/gpu': '{{count}}'} } }]}""");
}
