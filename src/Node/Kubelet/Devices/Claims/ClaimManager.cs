using System.Collections.Concurrent;
using MiniKube.Machinery.Api.Types.Devices;
using MiniKube.Machinery.Hosting.Loops;
using MiniKube.Machinery.Tracing;
using MiniKube.Node.Kubelet.Model;
using MiniKube.Node.Kubelet.Volumes.Claims;

namespace MiniKube.Node.Kubelet.Devices.Claims;

/// <summary>Has drivers prepare a claim for the first pod that uses it, and unprepare it after the last, like Kubernetes' DRA manager.
/// A claim is recorded before a driver hears of it, and until all its drivers have unprepared it.</summary>
internal sealed class ClaimManager(IStorageObjects objects, DraDrivers drivers, ClaimRecords records, DraMetrics metrics) : IDeviceSource
{
    private readonly KeyedLocks _locks = new();

    // The UIDs of the claims that this process has seen prepared. Others are prepared again before a sandbox is created,
    // because the node may have been rebooted.
    private readonly ConcurrentDictionary<string, bool> _confirmed = new(StringComparer.Ordinal);

    public Task PrepareAsync(Pod pod, CancellationToken cancellationToken) => !PodClaims.Exist(pod) ? Task.CompletedTask
        : metrics.TimeOperationAsync("PrepareResources", () => WithLocksAsync(
            PodClaims.Names(pod).Select(name => ClaimRecord.KeyOf(pod.Namespace, name)),
            () => PrepareClaimsAsync(pod, cancellationToken), cancellationToken));

    /// <summary>Needs neither the API server nor a driver, unless a record was lost.</summary>
    public async Task<ContainerEdits> EditsAsync(Pod pod, Container container, CancellationToken cancellationToken)
    {
        if (!PodClaims.Exist(pod)) return ContainerEdits.None;
        if (PodClaims.Names(pod).Any(name => Held(pod, name) is not { IsPrepared: true })) await PrepareAsync(pod, cancellationToken);
        var devices = PodClaims.UsesOf(pod, container).SelectMany(use => DevicesOf(pod, use));
        return new ContainerEdits { CdiDevices = [.. devices.SelectMany(device => device.CdiDevices).Distinct()] };
    }

    public Task ReleaseAsync(string podUid, CancellationToken cancellationToken) => !HeldBy(podUid).Any() ? Task.CompletedTask
        : metrics.TimeOperationAsync("UnprepareResources",
            () => WithLocksAsync(HeldBy(podUid).Select(claim => claim.Key), () => UnprepareClaimsAsync(podUid), cancellationToken));

    public IReadOnlyCollection<string> Holders() => [.. records.All.SelectMany(claim => claim.Pods).Distinct()];

    public IEnumerable<ResourceStatus> HealthOf(Pod pod, Container container) => !PodClaims.Exist(pod) ? [] :
        from use in PodClaims.UsesOf(pod, container)
        let devices = DevicesOf(pod, use).Select(drivers.HealthOf).DistinctBy(health => health.ResourceID).ToList()
        where use.StatusName is not null && devices.Count > 0
        select new ResourceStatus { Name = use.StatusName!, Resources = devices };

    /// <summary>The claims that a container uses, each with all its devices.</summary>
    public IEnumerable<ClaimRecord> ClaimsOf(Pod pod, Container container) =>
        PodClaims.UsesOf(pod, container).Select(use => use.ClaimName).Distinct().Select(name => Held(pod, name)).OfType<ClaimRecord>();

    private async Task PrepareClaimsAsync(Pod pod, CancellationToken cancellationToken)
    {
        using var step = TraceStep.Current?.Begin("devices", $"Has the drivers prepare the ResourceClaims of Pod {pod.Name}.");

        // Step 1: Check the claims and find their drivers. A pod that fails here holds nothing, and can be deleted without a driver.
        var claims = new List<ClaimRecord>();
        foreach (var name in PodClaims.Names(pod)) claims.Add(Held(pod, name) ?? await JoinAsync(pod, name, cancellationToken));
        var due = claims.FindAll(claim => !_confirmed.ContainsKey(claim.Uid));
        var batches = ByDriver(due).Select(batch => (Driver: drivers.Get(batch.Key), Claims: batch)).ToList();

        // Step 2: Record that the pod uses them.
        foreach (var claim in claims.Where(claim => Held(pod, claim.Name) is null)) records.Put(claim);

        // Step 3: Call each driver once, and record the devices.
        var answers = await Task.WhenAll(batches.Select(batch => batch.Driver.PrepareAsync([.. batch.Claims])));
        foreach (var claim in due)
        {
            records.Put(claim with { IsPrepared = true, Devices = [.. answers.SelectMany(answer => answer[claim.Uid])] });
            _confirmed[claim.Uid] = true;
        }
    }

    private async Task UnprepareClaimsAsync(string podUid)
    {
        foreach (var shared in HeldBy(podUid).Where(claim => claim.Pods.Count > 1)) records.RemovePod(shared, podUid);
        var unused = HeldBy(podUid).ToList();
        foreach (var claim in unused) _confirmed.TryRemove(claim.Uid, out _);
        var calls = ByDriver(unused).ToDictionary(b => b.Key, async batch => await drivers.Get(batch.Key).UnprepareAsync([.. batch]));
        try
        {
            await Task.WhenAll(calls.Values);
        }
        finally
        {
            foreach (var claim in unused.Where(c => c.Drivers.All(driver => calls[driver].IsCompletedSuccessfully))) records.Remove(claim);
        }
    }

    private async Task<ClaimRecord> JoinAsync(Pod pod, string name, CancellationToken cancellationToken)
    {
        try
        {
            var claim = await objects.FindAsync<ResourceClaim>(pod.Namespace, name, cancellationToken)
                ?? throw new DeviceException($"fetch ResourceClaim {name}: resourceclaims.resource.k8s.io \"{name}\" not found");
            return PodClaims.Join(pod, claim, records.Find(pod.Namespace, name));
        }
        catch (ObjectUnavailableException e)
        {
            throw new DeviceException($"fetch ResourceClaim {name}: {e.Message}");
        }
    }

    /// <summary>Takes the locks in order, so that two pods that share claims cannot wait for each other.</summary>
    private async Task WithLocksAsync(IEnumerable<string> claims, Func<Task> run, CancellationToken cancellationToken)
    {
        await drivers.Searched.WaitAsync(cancellationToken);
        var held = new List<IDisposable>();
        try
        {
            foreach (var key in claims.Order(StringComparer.Ordinal)) held.Add(await _locks.EnterAsync(key, cancellationToken));
            await run();
        }
        catch (IOException e)
        {
            throw new DeviceException($"checkpoint ResourceClaim state: {e.Message}");
        }
        finally
        {
            foreach (var turn in held) turn.Dispose();
        }
    }

    private ClaimRecord? Held(Pod pod, string name) =>
        records.Find(pod.Namespace, name) is { } claim && claim.Pods.Contains(pod.Uid) ? claim : null;

    private IEnumerable<ClaimRecord> HeldBy(string podUid) => records.All.Where(claim => claim.Pods.Contains(podUid));

    private IEnumerable<PreparedDevice> DevicesOf(Pod pod, ClaimUse use) =>
        Held(pod, use.ClaimName)?.Devices.Where(device => device.IsFor(use.Request)) ?? [];

    private static IEnumerable<IGrouping<string, ClaimRecord>> ByDriver(List<ClaimRecord> claims) =>
        from claim in claims from driver in claim.Drivers group claim by driver;
}
