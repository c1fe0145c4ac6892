using System.Collections.Concurrent;
using System.Reflection;
using MiniKube.Node.Kubelet.Server;
using static MiniKube.Kubelet.Tests.ServedPods;

namespace MiniKube.Kubelet.Tests.Server;

public sealed class ContainerLookupTests : IAsyncLifetime
{
    private readonly ServedPods _pods = new();
    private readonly ContainerLookup _lookup;
    private readonly WatchedRuntime _runtime;

    public ContainerLookupTests()
    {
        var runtime = DispatchProxy.Create<IContainerRuntime, WatchedRuntime>();
        _runtime = (WatchedRuntime)runtime;
        _runtime.Inner = _pods.World.Runtime;
        _lookup = _pods.Lookup(runtime);
    }

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync() => await _pods.DisposeAsync();

    [Fact]
    public async Task A_request_reads_only_the_container_or_sandbox_that_it_needs()
    {
        await _pods.RunAsync(Pod("a", "web", Samples.Container("first"), Samples.Container("main"), Samples.Container("last")));

        await _lookup.FindAsync(Request("a", "web"), previous: false, default);
        await _lookup.DialerFor(Request("a", "web")).FindAsync(default);

        Assert.Equal(
            ["ListContainersAsync", "ContainerStatusAsync", "ListPodSandboxesAsync", "PodSandboxStatusAsync", "NetworkNamespaceAsync"],
            _runtime.Calls);
    }

    [Fact]
    public async Task The_previous_container_is_the_one_in_the_last_state()
    {
        await _pods.RunAsync(Pod("a", "web"));
        var first = _pods.World.Runtime.Exit("main", 1);
        _pods.Manager.WakeAll();
        await _pods.World.SeeLaterAsync((s, _) => s.ContainerStatuses is [{ RestartCount: 1, State.Running: not null }]);

        Assert.Equal(first, (await _lookup.FindAsync(Request("a", "web"), previous: true, default)).Item3.Id);
        Assert.NotEqual(first, (await _lookup.FindAsync(Request("a", "web"), previous: false, default)).Item3.Id);

        var second = _pods.World.Runtime.Exit("main", 1);
        _pods.Manager.WakeAll();
        await _pods.World.SeeAsync((s, _) => s.ContainerStatuses is [{ RestartCount: 1, State.Waiting.Reason: "CrashLoopBackOff" }]);
        Assert.Equal(second, (await _lookup.FindAsync(Request("a", "web"), previous: true, default)).Item3.Id);
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(6, 4)]
    public async Task Lookups_take_turns_for_each_pod_and_namespace(int pods, int concurrentCalls)
    {
        var names = Enumerable.Range(0, pods).Select(i => $"p{i}").ToArray();
        await _pods.RunAsync([.. names.Select(name => Pod("a", name)), Pod("b", "web")]);
        var answer = new TaskCompletionSource<IReadOnlyList<Cri.PodSandbox>>();
        _runtime.Sandboxes = answer.Task;

        var dials = names.SelectMany(name => Enumerable.Repeat(name, 10))
            .Select(name => _lookup.DialerFor(Request("a", name)).FindAsync(default)).ToArray();

        Assert.Equal(concurrentCalls, _runtime.Calls.Count);
        await _lookup.FindAsync(Request("b", "web"), previous: false, default);
        answer.SetResult([]);
        await Assert.ThrowsAsync<RequestException>(() => Task.WhenAll(dials));
    }

    [Fact]
    public async Task The_newest_pod_of_a_name_that_has_not_been_removed_is_found()
    {
        var stopped = new TaskCompletionSource();
        _pods.World.Runtime.Stopping = _ => stopped.Task;
        await _pods.RunAsync(Version("old", 0), Version("new", 1), Version("removed", 2));
        _pods.Manager.Remove("removed");

        var found = _lookup.FindPod(Request("a", "web"));

        stopped.SetResult();
        Assert.Equal("new", found.Uid);

        static Pod Version(string uid, int minutes) => Samples.Pod() with
        {
            Metadata = new ObjectMeta { Namespace = "a", Name = "web", Uid = uid, CreationTimestamp = Samples.Start.AddMinutes(minutes) },
        };
    }

    /// <summary>Records the names of the calls.</summary>
    public class WatchedRuntime : DispatchProxy
    {
        public IContainerRuntime? Inner { get; set; }

        public ConcurrentQueue<string> Calls { get; } = [];

        /// <summary>Unless it is null, replaces every list of sandboxes.</summary>
        public Task<IReadOnlyList<Cri.PodSandbox>>? Sandboxes { get; set; }

        protected override object? Invoke(MethodInfo? targetMethod, object?[]? args)
        {
            Calls.Enqueue(targetMethod!.Name);
            return targetMethod.Name == nameof(Inner.ListPodSandboxesAsync) && Sandboxes is not null
                ? Sandboxes
                : targetMethod.Invoke(Inner, args);
        }
    }
}
