using Microsoft.Extensions.Logging;
using MiniKube.ControlPlane.Scheduler.Devices.Allocation;
using MiniKube.ControlPlane.Scheduler.Framework;
using MiniKube.ControlPlane.Scheduler.Queue;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Devices;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Hosting.Loops;

namespace MiniKube.ControlPlane.Scheduler.Devices;

/// <summary>Fills the <see cref="DeviceCache"/> during one term of leadership, and tells the queue what changed. Each term starts with
/// consistent lists, because a standby's watch could lag behind the last allocations of the old leader. If the lists fail, as they do
/// without the API group or the permission, only pods with claims are affected.</summary>
internal sealed class DeviceWatch(KubeClient client, DeviceCache cache, ClaimFence fence, SchedulingQueue queue, TimeProvider time,
    ILogger log)
{
    private static readonly TimeSpan MaxStartDelay = TimeSpan.FromSeconds(5);
    private readonly TaskCompletionSource _loaded = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Empties the cache, and keeps pods that may need devices gated until the next term has filled it.</summary>
    public static void Reset(DeviceCache cache)
    {
        (cache.Problem, cache.IsLoading) = ("the scheduler is catching up with earlier allocations", true);
        cache.Claims.Clear();
        cache.Slices = SliceIndex.Empty;
        cache.SetClasses(new Dictionary<string, DeviceClass>());
    }

    /// <summary>Runs until cancelled. Call it once.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        cache.Claims.Changed = ClaimChanged;
        var claims = new Sink<ResourceClaim>(cache.Claims.Replace, cache.Claims.Apply, EndLoading);
        var tainted = new TaintedSlices(cache);
        var slices = DeviceSink<ResourceSlice>(tainted.Replace, tainted.Apply);
        var rules = DeviceSink<DeviceTaintRule>(tainted.Replace, tainted.Apply);
        var classes = new Sink<DeviceClass>((all, _, _) => SetClasses(all), ClassChanged, EndLoading);
        try
        {
            await new LoopGroup(time).Add("claims", Reflect(claims)).Add("slices", Reflect(slices)).Add("classes", Reflect(classes))
                .Add("taint rules", Reflect(rules, isOptional: true))
                .Add("allocations in doubt", fence.RunAsync)
                .AddTask("takeover", stop => TakeOverAsync(Task.WhenAll(claims.Listed, slices.Listed, classes.Listed, rules.Listed), stop))
                .RunAsync(cancellationToken);
        }
        finally
        {
            Reset(cache);
        }
    }

    /// <summary>Waits briefly if pods may be waiting for the lists, so that pods of lower priority do not take their room.</summary>
    public async Task WaitForGatedPodsAsync(CancellationToken cancellationToken)
    {
        if (queue.Count(QueuePlace.Gated) > 0) await Task.WhenAny(_loaded.Task, Task.Delay(MaxStartDelay, time, cancellationToken));
    }

    private Func<CancellationToken, Task> Reflect<T>(Sink<T> sink, bool isOptional = false)
        where T : class, IKubeObject => new Reflector<T>(client.Resource<T>(NeededFields.Reader),
            new() { StartsCurrent = true, IsOptional = isOptional }, sink, time, log).RunAsync;

    private async Task TakeOverAsync(Task listed, CancellationToken cancellationToken)
    {
        await listed.WaitAsync(cancellationToken);
        var fenced = fence.TakeOverAsync(cancellationToken);
        if (await Task.WhenAny(fenced, Task.Delay(MaxStartDelay, time, cancellationToken)) != fenced) EndLoading(cache.Problem);
        await fenced;
        EndLoading(problem: null);
        queue.Note(new ClusterChange(ClusterEvent.DevicesFreed));
    }

    private void EndLoading(string? problem)
    {
        (cache.Problem, cache.IsLoading) = (problem, false);
        queue.CheckGates();
        _loaded.TrySetResult();
    }

    private void ClaimChanged(ClusterEvent change, ResourceClaim claim)
    {
        if (claim.ControllerRef is { } owner) queue.CheckGates(owner.Uid);
        queue.Note(new ClusterChange(change, Storage: claim));
    }

    private Sink<T> DeviceSink<T>(Action<IEnumerable<T>> replace, Action<T, bool> apply)
    {
        return new((all, _, _) => Change(() => replace(all)), (one, isDeleted) => Change(() => apply(one, isDeleted)), EndLoading);

        void Change(Action change)
        {
            change();
            queue.Note(new ClusterChange(ClusterEvent.ResourceSlice));
        }
    }

    private void ClassChanged(DeviceClass changed, bool isDeleted) =>
        SetClasses(cache.Classes.Values.Where(c => c.Name != changed.Name).Concat(isDeleted ? [] : [changed]));

    private void SetClasses(IEnumerable<DeviceClass> classes)
    {
        cache.SetClasses(classes.ToDictionary(c => c.Name, StringComparer.Ordinal));
        queue.Note(new ClusterChange(ClusterEvent.DeviceClass));
    }

    private sealed class Sink<T>(Action<IReadOnlyList<T>, IReadOnlyCollection<string>, string> replace, Action<T, bool> apply,
        Action<string> firstListFailed) : IReflectorSink<T>
    {
        private readonly TaskCompletionSource _listed = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task Listed => _listed.Task;

        public void Replace(IReadOnlyList<T> items, IReadOnlyCollection<string> unreadable) => Replace(items, unreadable, "0");

        public void Replace(IReadOnlyList<T> items, IReadOnlyCollection<string> unreadable, string version)
        {
            replace(items, unreadable, version);
            _listed.TrySetResult();
        }

        public void Apply(WatchEvent<T> change) => apply(change.Object, change.Type == WatchEventType.Deleted);

        public void Failed(Exception error)
        {
            if (!Listed.IsCompleted) firstListFailed($"the scheduler cannot read resource.k8s.io: {error.Message}");
        }
    }
}
