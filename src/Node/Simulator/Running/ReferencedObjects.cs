using MiniKube.Machinery.Client.Informers;
using MiniKube.Node.Simulator.Pods;

namespace MiniKube.Node.Simulator.Running;

/// <summary>The ConfigMaps, Secrets and claims of the cluster. They are watched from the first pod on that needs one. Of the first two,
/// only the names of the keys are kept.</summary>
internal sealed class ReferencedObjects : IPodObjects
{
    private readonly Lazy<Watches> _watches;

    public ReferencedObjects(InformerFactory informers, Action<IKubeObject> changed)
    {
        _watches = new(() => new(
            Follow(informers.For<ConfigMap, ConfigMapNames>(m => new(m.Identity, [.. m.Data?.Keys ?? [], .. m.BinaryData?.Keys ?? []]))),
            Follow(informers.For<Secret, SecretNames>(s => new(s.Identity, [.. s.Data?.Keys ?? []]))),
            Follow(informers.For<PersistentVolumeClaim>())));

        SharedInformer<T> Follow<T>(SharedInformer<T> informer)
            where T : class, IKubeObject
        {
            informer.AddHandler(changed, (_, now) => changed(now));
            return informer;
        }
    }

    /// <summary>Must complete before the other methods are called.</summary>
    public async Task SyncAsync(CancellationToken cancellationToken)
    {
        await _watches.Value.ConfigMaps.WaitForSyncAsync(cancellationToken);
        await _watches.Value.Secrets.WaitForSyncAsync(cancellationToken);
        await _watches.Value.Claims.WaitForSyncAsync(cancellationToken);
    }

    public IReadOnlyCollection<string>? ConfigMapKeys(string ns, string name) => _watches.Value.ConfigMaps.Lister.Get(ns, name)?.Keys;

    public IReadOnlyCollection<string>? SecretKeys(string ns, string name) => _watches.Value.Secrets.Lister.Get(ns, name)?.Keys;

    public PersistentVolumeClaim? Claim(string ns, string name) => _watches.Value.Claims.Lister.Get(ns, name);

    private sealed record Watches(SharedInformer<ConfigMapNames> ConfigMaps, SharedInformer<SecretNames> Secrets,
        SharedInformer<PersistentVolumeClaim> Claims);

    private sealed record ConfigMapNames(ObjectMeta? Metadata, string[] Keys) : IKubeObject
    {
        public string? ApiVersion => "v1";

        public string? Kind => "ConfigMap";
    }

    private sealed record SecretNames(ObjectMeta? Metadata, string[] Keys) : IKubeObject
    {
        public string? ApiVersion => "v1";

        public string? Kind => "Secret";
    }
}
