using MiniKube.Node.Kubelet.Probes;
using static MiniKube.Kubelet.Tests.Samples;

namespace MiniKube.Kubelet.Tests;

/// <summary>What happens to a pod after the kubelet has restarted, or the runtime has lost its sandbox or containers.</summary>
public sealed class RecoveryTests : IAsyncLifetime
{
    private static readonly Container Init = Container("init");
    private static readonly Container Main = Container("main");
    private readonly WorkerWorld _world = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _world.DisposeAsync();

    [Fact]
    public async Task A_pod_that_never_restarts_fails_if_its_sandbox_dies_before_all_containers_have_started()
    {
        _world.Start(Pod(Container("broken")).With(s => s with { RestartPolicy = "Never", InitContainers = [Sidecar("side")] }));
        await _world.SeeAsync(s => s.ContainerStatuses?[0].State?.Waiting?.Reason == "CreateContainerError");

        _world.Runtime.KillSandbox();
        _world.Worker.Wake();

        await _world.SeeAsync(s => s.Phase == "Failed");
    }

    private static Pod Reported(Pod pod, params ContainerRecord[] records) =>
        pod with { Status = PodStatusBuilder.Build(Inputs(pod, State(records))) };
}
