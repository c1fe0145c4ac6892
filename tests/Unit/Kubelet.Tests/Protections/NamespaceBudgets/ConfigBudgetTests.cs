using static MiniKube.Kubelet.Tests.Samples;

namespace MiniKube.Kubelet.Tests.Protections.NamespaceBudgets;

public sealed class ConfigBudgetTests : IAsyncLifetime
{
    private static readonly Cri.ContainerConfig Large = new() { Metadata = new() { Name = "main" }, Args = { new string('x', 8_000_000) } };
    private readonly WorkerWorld _world = new();

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync() => await _world.DisposeAsync();

    [Fact]
    public void A_full_namespace_leaves_room_for_small_pods_restarts_and_other_namespaces()
    {
        var budget = new PodBudget(ConfigBudget.Limits, guaranteed: 1, perPod: 10, perNamespace: 9);
        Assert.Null(budget.Reserve(Named("a"), "main", 10));
        Assert.NotNull(budget.Reserve(Named("b"), "main", 2));
        Assert.Null(budget.Reserve(Named("b"), "main", 1));
        Assert.Null(budget.Reserve(Named("a"), "main", 10));
        Assert.Null(budget.Reserve(In("other"), "main", 5));
        budget.Release("other");
        budget.Release("a");
        Assert.Null(budget.Reserve(Named("b"), "main", 10));
    }

    [Fact]
    public async Task The_containers_of_a_pod_share_a_limit_that_counts_escapes()
    {
        string[] args = [new('<', 1_000_000)];
        _world.Start(Pod(Container("a") with { Args = args }, Container("b") with { Args = args }));
        var status = await _world.SeeAsync(s => s.ContainerStatuses?[0].State?.Running is not null);
        Assert.Equal("CreateContainerConfigError", status.ContainerStatuses![1].State?.Waiting?.Reason);
    }

    [Fact]
    public async Task The_oldest_ended_pod_loses_its_containers_but_keeps_its_status()
    {
        _world.Start(Pod(Container("main")).With(s => s with { RestartPolicy = "Never" }));
        await _world.SeeAsync(s => s.Phase == "Running");
        _world.HearExit(_world.Runtime.Exit("main", 0));
        var status = await _world.SeeAsync(s => s.Phase == "Succeeded");
        for (var i = 0; i < 20 && !_world.Runtime.IsEmpty; i++)
        {
            _world.Configs.Reserve(Named($"{i}"), Large);
            Finish(Named($"{i}"), _ => { });
            var listed = _world.Runtime.Listed;
            _world.Worker.Wake();
            await listed;
        }
        Assert.True(_world.Runtime.IsEmpty);
        Assert.Equal(status.ContainerStatuses![0].State, _world.Latest(Pod().Uid)!.ContainerStatuses![0].State);
    }

    [Fact]
    public void A_pod_that_ends_twice_is_counted_once()
    {
        var removed = new List<string>();
        foreach (var uid in "aaaaabcde".Select(c => $"{c}"))
        {
            _world.Configs.Reserve(Named(uid), Large);
            Finish(Named(uid), _ => removed.Add(uid));
        }
        Assert.Equal("a", Assert.Single(removed));
    }

    [Fact]
    public void Many_namespaces_get_at_most_twice_the_limit_and_small_pods_still_start()
    {
        var budget = new PodBudget(ConfigBudget.Limits, guaranteed: 1, perPod: 100, perNamespace: 100);
        Assert.Null(budget.Reserve(Named("large"), "main", 91));
        Assert.Equal(10, Enumerable.Range(0, 50).Count(i => budget.Reserve(In($"{i}"), "main", 11) is null));
        Assert.Null(budget.Reserve(Named("small"), "main", 1));
    }

    [Fact]
    public void The_ended_pods_of_many_namespaces_are_limited_at_the_expense_of_the_largest()
    {
        var removed = new List<string>();
        Finish(In("small"), _ => removed.Add("small"));
        foreach (var ns in "abcdefghi".Select(c => $"{c}"))
        {
            _world.Configs.Reserve(In(ns), Large);
            Finish(In(ns), _ => removed.Add(ns));
        }
        Assert.Equal(["a", "b"], removed);
    }

    private void Finish(Pod pod, Action<string> remove) =>
        _world.Finished.Add(pod, _world.Configs.Release(pod, PodRuntimeState.Empty), remove);

    private static Pod In(string ns) => new() { Metadata = new() { Namespace = ns, Uid = ns } };

    private static Pod Named(string uid) => Pod() with { Metadata = Pod().Metadata! with { Uid = uid } };
}
