using MiniKube.Machinery.Api.Types.Devices;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Node.Kubelet.Devices.Claims;
using MiniKube.Node.Kubelet.Volumes.Claims;

namespace MiniKube.Node.Kubelet.Composition;

/// <summary>The node's side of dynamic resource allocation.</summary>
internal sealed class DraParts
{
    private readonly SliceWiper _wiper;

    /// <param name="wake">Told the UID of a pod when one of its drivers has changed.</param>
    public DraParts(KubeletParts parts, Action<string> wake)
    {
        var records = new ClaimRecords(parts.Paths, parts.Log);
        var metrics = new DraMetrics(parts.Metrics, records, parts.Time);
        Drivers = new DraDrivers(parts.Paths, metrics, parts.Time, parts.Log);
        Claims = new ClaimManager(new StorageObjects(parts.Client), Drivers, records, metrics);
        _wiper = new SliceWiper(Drivers, parts.Settings.NodeName, DeleteSlicesAsync, parts.Time, parts.Log);
        _wiper.RememberDriversIn(Path.Combine(parts.Paths.Root, "has-had-dra-driver"));
        Drivers.Changed += driver =>
        {
            foreach (var uid in records.All.Where(claim => claim.Drivers.Contains(driver)).SelectMany(claim => claim.Pods)) wake(uid);
        };

        Task DeleteSlicesAsync(string selector, CancellationToken cancellationToken) => parts.Client.Resource<ResourceSlice>()
            .DeleteCollectionAsync(null, new ListOptions { FieldSelector = selector }, null, cancellationToken);
    }

    public DraDrivers Drivers { get; }

    public ClaimManager Claims { get; }

    /// <summary>When cancelled, it ends the calls to drivers, for which pod workers may be waiting.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using (Drivers) await _wiper.RunAsync(cancellationToken);
    }
}
