using MiniKube.ControlPlane.ControllerManager.Controllers.PersistentVolumes;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Controllers;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.VolumeProtection;

/// <summary>Keeps a deleted volume until no claim is bound to it.</summary>
public sealed class VolumeProtectionController : KeyedController
{
    private readonly ILister<PersistentVolume> _volumes;

    public VolumeProtectionController(ControllerContext context)
        : base(context, "pv-protection-controller")
    {
        var volumes = Watch<PersistentVolume>();
        _volumes = volumes.Lister;
        EnqueueOnChange(volumes);
    }

    protected override async Task ReconcileAsync(string key, CancellationToken cancellationToken)
    {
        if (_volumes.Get(key) is not { } volume) return;
        if (FinalizerPlan.For(volume, ProtectionFinalizers.Volume, inUse: volume.Status?.Phase == "Bound") is { } metadata)
            await Client.Resource<PersistentVolume>()
                .UpdateFinalizerAsync(volume with { Metadata = metadata }, ProtectionFinalizers.Volume, cancellationToken);
    }

    protected override string NamespaceOf(string key) => _volumes.GroupOf(key);
}
