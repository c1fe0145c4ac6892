using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Storage;
using MiniKube.Machinery.Client.Informers;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.PersistentVolumes;

/// <summary>Decides about a claim: bind it to a volume that exists, ask its provisioner for one, or wait.</summary>
/// <param name="waitingPods">The names of the pods that use the claim and are not scheduled yet.</param>
public sealed class ClaimPlan(ILister<PersistentVolume> volumes, ILister<StorageClass> classes, ILister<Node> nodes,
    Func<PersistentVolumeClaim, IReadOnlyList<string>> waitingPods)
{
    public const string Lost = "Lost";

    /// <summary>The prefix of provisioners that are part of Kubernetes. None of them exists any more.</summary>
    private const string InTree = "kubernetes.io/";

    public BindingPlan For(PersistentVolumeClaim claim)
    {
        if (claim.Annotations.ContainsKey(VolumeAnnotations.BindCompleted)) return Keep(claim);
        if (claim.IsBeingDeleted) return BindingPlan.Nothing;
        if (claim.Spec?.VolumeName is { Length: > 0 } name) return BindTo(claim, name);
        var storageClass = classes.Get(null, claim.StorageClass);
        var waits = storageClass?.WaitsForFirstConsumer == true;
        var volume = waits
            ? VolumeMatch.FindReserved(claim, volumes.List().Where(v => v.IsReservedFor(claim) && IsWhereSelected(claim, v)))
            : VolumeMatch.Find(claim, [.. volumes.List().Where(v => !IsUnrequested(claim, v, storageClass))]);
        if (volume is not null) return BindingPlan.Bind(claim, volume);
        if (claim.StorageClass.Length == 0) return WithoutClass(claim);
        if (storageClass is null)
            return Explain(BindingEvent.Warning("ProvisioningFailed", $"storageclass.storage.k8s.io \"{claim.StorageClass}\" not found"));
        if (!waits) return Provision(claim, storageClass);
        if (!claim.Annotations.TryGetValue(VolumeAnnotations.SelectedNode, out var node)) return Wait(claim);
        return nodes.Get(null, node) is null ? SelectAgain(claim) : Provision(claim, storageClass);
    }

    /// <summary>A volume that was provisioned for another node than the selected one would attract the claim's pods, and with them their Secrets.
    /// </summary>
    private bool IsWhereSelected(PersistentVolumeClaim claim, PersistentVolume volume) => !volume.IsProvisionedFor(claim)
        || (claim.Annotations.TryGetValue(VolumeAnnotations.SelectedNode, out var name) && nodes.Get(null, name) is { } node
            && volume.IsReachableFrom(node));

    /// <summary>The same applies to a local volume that names a claim whose class has another provisioner.</summary>
    private static bool IsUnrequested(PersistentVolumeClaim claim, PersistentVolume volume, StorageClass? storageClass) =>
        volume.IsReservedFor(claim) && volume.IsProvisionedFor(claim) && storageClass?.Provisioner != VolumeAnnotations.LocalProvisioner;

    private static BindingPlan Explain(BindingEvent why) => new() { Event = why };

    /// <summary>A bound claim keeps its volume, whatever else fits. If the volume is gone or has another claim, its data is lost.</summary>
    private BindingPlan Keep(PersistentVolumeClaim claim)
    {
        if (claim.Spec?.VolumeName is not { Length: > 0 } name)
            return Lose(claim, "ClaimLost", "Bound claim has lost reference to PersistentVolume. Data on the volume is lost!");
        if (volumes.Get(null, name) is not { } volume)
            return Lose(claim, "ClaimLost", "Bound claim has lost its PersistentVolume. Data on the volume is lost!");
        // Check the phase, because users can forge the annotation that marks a claim as bound.
        if (volume.Spec?.ClaimRef is null && claim.Status?.Phase != "Bound") return BindTo(claim, name);
        return volume.Spec?.ClaimRef is null || volume.IsReservedFor(claim)
            ? BindingPlan.Bind(claim, volume)
            : Lose(claim, "ClaimMisbound", "Two claims are bound to the same volume, this one is bound incorrectly");
    }

    private static BindingPlan Lose(PersistentVolumeClaim claim, string reason, string message) =>
        claim.Status?.Phase == Lost ? BindingPlan.Nothing : new BindingPlan
        {
            ClaimStatus = claim with
            {
                Status = (claim.Status ?? new PersistentVolumeClaimStatus()) with { Phase = Lost, AccessModes = null, Capacity = null },
            },
            Event = BindingEvent.Warning(reason, message),
        };

    /// <summary>The user chose the volume. The claim waits until it exists and is free.</summary>
    private BindingPlan BindTo(PersistentVolumeClaim claim, string name)
    {
        if (volumes.Get(null, name) is not { } volume) return BindingPlan.Nothing;
        if (volume.IsReservedFor(claim)) return BindingPlan.Bind(claim, volume);
        if (volume.Spec?.ClaimRef is not null)
            return Explain(BindingEvent.Warning("FailedBinding", $"volume \"{name}\" already bound to a different claim."));
        // The claimRef of a bound volume was removed. Wait until it is restored or the volume becomes available.
        if (volume.Status?.Phase == VolumePhase.Bound) return BindingPlan.Nothing;
        return VolumeMatch.WhyUnsuitable(claim, volume) is { } why
            ? Explain(BindingEvent.Warning("VolumeMismatch", $"Cannot bind to requested volume \"{name}\": {why}"))
            : BindingPlan.Bind(claim, volume);
    }

    /// <summary>A claim that was created when there was no default class gets the one that there is now.</summary>
    private BindingPlan WithoutClass(PersistentVolumeClaim claim) =>
        claim.Spec is { StorageClassName: null } spec && !claim.Annotations.ContainsKey(VolumeAnnotations.StorageClassBeta)
            && StorageClasses.Default(classes.List()) is { } chosen
            ? new BindingPlan { Claim = claim with { Spec = spec with { StorageClassName = chosen.Name } } }
            : Explain(BindingEvent.Normal("FailedBinding", "no persistent volumes available for this claim and no storage class is set"));

    private BindingPlan Wait(PersistentVolumeClaim claim) => Explain(waitingPods(claim) switch
    {
        [] => BindingEvent.Normal("WaitForFirstConsumer", "waiting for first consumer to be created before binding"),
        [var pod] => BindingEvent.Normal("WaitForPodScheduled", $"waiting for pod {pod} to be scheduled"),
        var pods => BindingEvent.Normal("WaitForPodScheduled", $"waiting for pods {string.Join(',', pods)} to be scheduled"),
    });

    /// <summary>The selected node is gone, and with it its provisioner. Without the annotation, the scheduler chooses another node.
    /// </summary>
    private static BindingPlan SelectAgain(PersistentVolumeClaim claim) => new()
    {
        Claim = claim with
        {
            Metadata = claim.Metadata! with
            {
                Annotations = claim.Annotations.Where(a => a.Key != VolumeAnnotations.SelectedNode).ToDictionary(),
            },
        },
    };

    /// <summary>Names the provisioner in the claim. The provisioner then creates a volume that is reserved for it.</summary>
    private static BindingPlan Provision(PersistentVolumeClaim claim, StorageClass storageClass)
    {
        var provisioner = storageClass.Provisioner;
        if (provisioner.StartsWith(InTree, StringComparison.Ordinal))
            return Explain(BindingEvent.Warning("ProvisioningFailed", $"no volume plugin matched name: {provisioner}"));
        return claim.Annotations.GetValueOrDefault(VolumeAnnotations.StorageProvisioner) == provisioner
            ? Explain(BindingEvent.Normal("ExternalProvisioning",
                $"Waiting for a volume to be created either by the external provisioner '{provisioner}' or manually by the system administrator. If volume creation is delayed, please verify that the provisioner is running and correctly registered."))
            : new BindingPlan
            {
                Claim = claim with
                {
                    Metadata = claim.Metadata.Annotate((VolumeAnnotations.StorageProvisioner, provisioner),
                        (VolumeAnnotations.StorageProvisionerBeta, provisioner)),
                },
            };
    }
}
