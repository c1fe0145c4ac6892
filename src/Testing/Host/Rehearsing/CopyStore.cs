using System.Text;
using MiniKube.ControlPlane.ApiServer.Composition;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Batch;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Policy;
using MiniKube.Machinery.Api.Types.Storage;
using KubeNode = MiniKube.Machinery.Api.Types.Core.Node;

namespace MiniKube.Testing.Host.Rehearsing;

/// <summary>Reads the API server's caches, and writes to the store directly. That is how time is skipped, and how a fault is undone.
/// </summary>
internal sealed class CopyStore(StorageParts storage)
{
    private const int Writers = 32;

    /// <summary>The groups of the objects that are copied, or that controllers make from them.</summary>
    private static readonly string[] Groups =
        ["apps", "batch", "policy", "scheduling.k8s.io", "storage.k8s.io", "node.k8s.io", "resource.k8s.io"];

    /// <summary>Nodes come last, so that a node comes back to life when its pods are as they were.</summary>
    private static readonly string[] CoreKinds =
    [
        "Namespace", "Service", "LimitRange", "ResourceQuota", "ReplicationController", "PersistentVolume", "PersistentVolumeClaim",
        "Pod", "Node",
    ];

    private readonly List<(ResourceDescriptor Resource, Dictionary<string, StoredObject> Objects)> _saved = [];
    private long _unchangedUntil;

    /// <summary>Starts a kept cluster with the file that <see cref="ExportAsync"/> has written, and deletes the file.</summary>
    public static async Task ImportAsync(StorageParts storage, string file, CancellationToken cancellationToken)
    {
        if (!File.Exists(file)) return;
        var values = File.ReadLines(file).Select(line => line.Split('\t', 2))
            .Select(parts => KeyValuePair.Create(parts[0], Encoding.UTF8.GetBytes(parts[1])));
        await new CopyStore(storage).PutAsync(values, cancellationToken);
        File.Delete(file);
    }

    public Task ExportAsync(string file, CancellationToken cancellationToken) => File.WriteAllLinesAsync(file,
        _saved.SelectMany(kind => kind.Objects.Values.Select(o => $"{KeyOf(kind.Resource, o)}\t{Encoding.UTF8.GetString(ValueOf(o))}")),
        cancellationToken);

    public Task PutAsync(IEnumerable<KeyValuePair<string, byte[]>> values, CancellationToken cancellationToken) =>
        Parallel.ForEachAsync(values, new ParallelOptions { MaxDegreeOfParallelism = Writers, CancellationToken = cancellationToken },
            async (pair, stop) => await storage.Client.PutAsync(pair.Key, pair.Value, lease: 0, stop));

    public Task PutAsync<T>(T changed, CancellationToken cancellationToken)
        where T : IKubeObject
    {
        var value = new ApiObject(ApiJson.ToDocument(changed));
        value.Metadata.Remove("resourceVersion");
        return storage.Client.PutAsync(storage.Keys.Key(ResourceOf<T>(), changed.Namespace, changed.Name), value.Json, 0,
            cancellationToken);
    }

    public Task DeleteAsync(Pod pod, CancellationToken cancellationToken) =>
        storage.Client.DeleteAsync(storage.Keys.Key(ResourceOf<Pod>(), pod.Namespace, pod.Name), cancellationToken);

    /// <summary>Waits until the caches have all writes so far.</summary>
    public async Task CatchUpAsync(CancellationToken cancellationToken)
    {
        var revision = await storage.Client.CurrentRevisionAsync(cancellationToken);
        while (!await storage.Caches.TryReachAsync(revision)) cancellationToken.ThrowIfCancellationRequested();
    }

    public async Task<List<T>> ListAsync<T>(CancellationToken cancellationToken)
        where T : class =>
        [.. (await storage.Reader.SnapshotAsync(ResourceOf<T>(), cancellationToken)).Items.Range().Select(o => o.As<T>())];

    public async Task<CopySnapshot> ReadAsync(IReadOnlyDictionary<string, Rejection> rejections,
        IReadOnlyDictionary<string, Refusal> refusals, CancellationToken cancellationToken)
    {
        await CatchUpAsync(cancellationToken);
        IKubeObject[] owners =
        [
            .. await ListAsync<Deployment>(cancellationToken), .. await ListAsync<ReplicaSet>(cancellationToken),
            .. await ListAsync<StatefulSet>(cancellationToken), .. await ListAsync<DaemonSet>(cancellationToken),
            .. await ListAsync<Job>(cancellationToken), .. await ListAsync<ReplicationController>(cancellationToken),
        ];
        var volumes = (await ListAsync<PersistentVolume>(cancellationToken)).ToDictionary(v => v.Name, StringComparer.Ordinal);
        var drivers = await ListAsync<CSIDriver>(cancellationToken);
        HashSet<string> unattached = [.. drivers.Where(driver => driver.Spec?.AttachRequired == false).Select(driver => driver.Name)];
        return new CopySnapshot
        {
            // A finished pod without a node is only there for its budget.
            Pods = (await ListAsync<Pod>(cancellationToken)).FindAll(pod => !pod.IsTerminal || CopySnapshot.NodeOf(pod).Length > 0),
            Nodes = (await ListAsync<KubeNode>(cancellationToken)).ToDictionary(node => node.Name, StringComparer.Ordinal),
            Owners = owners.DistinctBy(owner => owner.Uid).ToDictionary(owner => owner.Uid, StringComparer.Ordinal),
            Budgets = await ListAsync<PodDisruptionBudget>(cancellationToken),
            Claims = (await ListAsync<PersistentVolumeClaim>(cancellationToken)).ToDictionary(claim => claim.Key,
                claim => (claim, volumes.GetValueOrDefault(claim.Spec?.VolumeName ?? "")), StringComparer.Ordinal),
            Disks = [.. volumes.Values.Where(volume => DiskAttachment.IsDisk(volume, unattached)).Select(volume => volume.Name)],
            Rejections = rejections.ToDictionary(rejection => rejection.Key, rejection => rejection.Value),
            Refusals = refusals.ToDictionary(refusal => refusal.Key, refusal => refusal.Value),
        };
    }

    /// <summary>Remembers the present state for <see cref="RestoreAsync"/>. Nothing may write meanwhile.</summary>
    public async Task SaveAsync(CancellationToken cancellationToken)
    {
        await CatchUpAsync(cancellationToken);
        var core = CoreKinds.Select(kind => storage.BuiltIn.First(r => r.Kind == kind));
        foreach (var resource in storage.BuiltIn.Where(r => Groups.Contains(r.Group)).Concat(core))
        {
            var snapshot = await storage.Reader.SnapshotAsync(resource, cancellationToken);
            _saved.Add((resource, snapshot.Items.Range().ToDictionary(o => o.Key, StringComparer.Ordinal)));
        }

        _unchangedUntil = await storage.Client.CurrentRevisionAsync(cancellationToken);
    }

    /// <summary>Writes only what has changed. The scheduler and the controllers must not run.</summary>
    public async Task RestoreAsync(CancellationToken cancellationToken)
    {
        await CatchUpAsync(cancellationToken);
        foreach (var (resource, saved) in _saved)
        {
            var present = await storage.Reader.SnapshotAsync(resource, cancellationToken);
            if (present.LastChange <= _unchangedUntil) continue;
            await Task.WhenAll(present.Items.Range().Where(o => !saved.ContainsKey(o.Key))
                .Select(o => storage.Client.DeleteAsync(KeyOf(resource, o), cancellationToken)));
            var changed = saved.Values.Where(o => !(present.Find(o.Namespace, o.Name)?.ResourceVersion <= _unchangedUntil));
            await PutAsync(changed.Select(o => KeyValuePair.Create(KeyOf(resource, o), ValueOf(o))), cancellationToken);
        }

        _unchangedUntil = await storage.Client.CurrentRevisionAsync(cancellationToken);
    }

    private static byte[] ValueOf(StoredObject stored)
    {
        var value = stored.ToObject();
        value.Metadata.Remove("resourceVersion");
        return value.Json;
    }

    private string KeyOf(ResourceDescriptor resource, StoredObject stored) => storage.Keys.Key(resource, stored.Namespace, stored.Name);

    private ResourceDescriptor ResourceOf<T>() => storage.Reader.Resource(BuiltInResources.Of<T>().Group, BuiltInResources.Of<T>().Plural);
}
