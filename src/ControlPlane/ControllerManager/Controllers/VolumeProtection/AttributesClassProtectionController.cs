using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Storage;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Controllers;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.VolumeProtection;

/// <summary>Keeps a deleted VolumeAttributesClass until no claim and no volume names it.</summary>
public sealed class AttributesClassProtectionController : KeyedController
{
    private const string ByClass = "volumeAttributesClass";
    private readonly ILister<VolumeAttributesClass> _classes;
    private readonly ILister<PersistentVolumeClaim> _claims;
    private readonly ILister<PersistentVolume> _volumes;

    public AttributesClassProtectionController(ControllerContext context)
        : base(context, "volumeattributesclass-protection-controller", workers: 1)
    {
        var classes = Watch<VolumeAttributesClass>();
        _classes = classes.Lister;
        EnqueueOnChange(classes);
        _claims = WatchUsers<PersistentVolumeClaim>(ClassesOf);
        _volumes = WatchUsers<PersistentVolume>(ClassesOf);
    }

    protected override async Task ReconcileAsync(string key, CancellationToken cancellationToken)
    {
        if (_classes.Get(key) is not { } attributes) return;
        var inUse = _claims.ByIndex(ByClass, key).Count > 0 || _volumes.ByIndex(ByClass, key).Count > 0;
        if (FinalizerPlan.For(attributes, ProtectionFinalizers.AttributesClass, inUse) is { } metadata)
            await Client.Resource<VolumeAttributesClass>()
                .UpdateFinalizerAsync(attributes with { Metadata = metadata }, ProtectionFinalizers.AttributesClass, cancellationToken);
    }

    private static IEnumerable<string> ClassesOf(PersistentVolumeClaim claim) => Names(claim.Spec?.VolumeAttributesClassName,
        claim.Status?.CurrentVolumeAttributesClassName, claim.Status?.ModifyVolumeStatus?.TargetVolumeAttributesClassName);

    private static IEnumerable<string> ClassesOf(PersistentVolume volume) => Names(volume.Spec?.VolumeAttributesClassName);

    private static IEnumerable<string> Names(params string?[] names) => names.OfType<string>().Where(n => n.Length > 0).Distinct();

    /// <summary>Finds objects by the classes that they name, and enqueues a class that one of them does not name any more.</summary>
    private ILister<T> WatchUsers<T>(Func<T, IEnumerable<string>> classesOf)
        where T : class, IKubeObject
    {
        var users = Watch<T>();
        users.AddIndex(ByClass, classesOf);
        users.AddHandler(
            updated: (before, now) => Enqueue(classesOf(before).Except(classesOf(now))),
            deleted: last => Enqueue(classesOf(last)));
        return users.Lister;
    }

    private void Enqueue(IEnumerable<string> classes)
    {
        foreach (var name in classes) Queue.Add(name);
    }
}
