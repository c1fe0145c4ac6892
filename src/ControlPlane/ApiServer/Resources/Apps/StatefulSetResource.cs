using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.ControlPlane.ApiServer.Resources.Core;
using MiniKube.ControlPlane.ApiServer.Resources.Pods;
using MiniKube.ControlPlane.ApiServer.Resources.Workloads;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Meta.Validation;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Hosting.Features;

namespace MiniKube.ControlPlane.ApiServer.Resources.Apps;

public static class StatefulSetResource
{
    public static ResourceDescriptor Descriptor { get; } = new()
    {
        Type = BuiltInResources.Of<StatefulSet>(),
        Strategy = new StatefulSetStrategy(),
        Printer = new StatefulSetTable(),
    };
}

/// <summary>The parts of a stateful set that determine names and storage are immutable.</summary>
public sealed class StatefulSetStrategy : DefaultingStrategy<StatefulSet>
{
    private static readonly StatefulSetPersistentVolumeClaimRetentionPolicy Keep = new() { WhenDeleted = "Retain", WhenScaled = "Retain" };

    public override bool TracksGeneration => true;

    public override IReadOnlyList<GatedField> GatedFields { get; } =
        [.. GatedPodFields.OfWorkload, new(Gates.MaxUnavailableStatefulSet, "spec.updateStrategy.rollingUpdate.maxUnavailable")];

    private bool HasMaxUnavailable { get; init; } = true;

    public override ResourceStrategy With(FeatureSet features) =>
        features.IsEnabled(Gates.MaxUnavailableStatefulSet) ? this : new StatefulSetStrategy { HasMaxUnavailable = false };

    /// <summary>A text search would also find the name in a template, or in the annotation of <c>kubectl apply</c>.</summary>
    public override bool MayLackDefaults(ReadOnlySpan<byte> json)
    {
        ReadOnlySpan<byte> strategy = JsonMember.Of(JsonMember.Of(json, "spec"u8), "updateStrategy"u8);
        return HasMaxUnavailable && strategy.IndexOf("rollingUpdate"u8) >= 0 && strategy.IndexOf("maxUnavailable"u8) < 0;
    }

    public override IEnumerable<string> Warn(RequestContext c, ApiObject obj)
    {
        StatefulSetSpec? spec = obj.As<StatefulSet>().Spec;
        List<string> warnings = [.. PodWarnings.Of(spec?.Template, Spec)];
        foreach ((int i, PersistentVolumeClaim claim) in (spec?.VolumeClaimTemplates ?? []).Index())
            warnings.AddRange(ClaimRules.Warnings(claim.Spec, $"spec.volumeClaimTemplates[{i}]"));
        if (spec?.RevisionHistoryLimit < 0)
            warnings.Add("spec.revisionHistoryLimit: a negative value retains all historical revisions; a value >= 0 is recommended");
        return warnings;
    }

    public override IEnumerable<FieldError> ValidateSubresourceUpdate(RequestContext c, string subresource, ApiObject obj, ApiObject old) =>
    [
        .. WorkloadRules.ReplicaCounts(obj, "readyReplicas", "currentReplicas", "updatedReplicas", "availableReplicas"),
        .. WorkloadRules.CollisionCount(obj.As<StatefulSet>().Status?.CollisionCount, old.As<StatefulSet>().Status?.CollisionCount),
    ];

    /// <summary>The name becomes part of host names.</summary>
    public override string? CheckName(string name, bool prefix) => Names.DnsLabel(name, prefix);

    protected override StatefulSet Default(StatefulSet obj)
    {
        if (obj.Spec is not { } spec)
            return obj;
        if (spec.VolumeClaimTemplates.Map(Default) is var claims && !ReferenceEquals(claims, spec.VolumeClaimTemplates))
            obj = obj with { Spec = spec = spec with { VolumeClaimTemplates = claims } };
        PodTemplateSpec? template = PodDefaults.OfTemplate(spec.Template);
        StatefulSetUpdateStrategy strategy = Default(spec.UpdateStrategy ?? new StatefulSetUpdateStrategy());
        if (HasMaxUnavailable && strategy is { Type: "RollingUpdate", RollingUpdate: { MaxUnavailable: null } rolling })
            strategy = strategy with { RollingUpdate = rolling with { MaxUnavailable = 1 } };
        return ReferenceEquals(template, spec.Template) && ReferenceEquals(strategy, spec.UpdateStrategy)
            && spec.PersistentVolumeClaimRetentionPolicy is not null
            ? obj
            : obj with
            {
                Spec = spec with
                {
                    Template = template,
                    UpdateStrategy = strategy,
                    PersistentVolumeClaimRetentionPolicy = spec.PersistentVolumeClaimRetentionPolicy ?? Keep,
                },
            };
    }

    protected override void Validate(RequestContext c, StatefulSet obj, FieldErrors errors)
    {
        CheckSpec(obj, errors);
        if (!errors.TooMany(Spec.Child("volumeClaimTemplates"), obj.Spec?.VolumeClaimTemplates?.Count, OwnLimits.ClaimTemplates))
            errors.Each(Spec.Child("volumeClaimTemplates"), obj.Spec?.VolumeClaimTemplates,
                (at, claim) => ClaimRules.Check(claim.Spec ?? new PersistentVolumeClaimSpec(), at.Child("spec"), errors));
        CheckClaimNames(obj.Spec, errors);
    }

    private static void CheckClaimNames(StatefulSetSpec? spec, FieldErrors errors)
    {
        if (spec?.VolumeClaimTemplates?.Any(claim => claim.Name.Length == 0) != true)
            return;
        FieldPath volume = FieldPath.Of("spec", "template", "spec", "volumes").Index(0);
        errors.Required(volume.Child("persistentVolumeClaim").Child("claimName"));
        errors.Required(volume.Child("name"));
    }

    /// <summary>Validates the spec, except for the claim templates, which are immutable.</summary>
    private static void CheckSpec(StatefulSet obj, FieldErrors errors)
    {
        if (obj.Spec is not { } spec)
        {
            errors.Required(Spec.Child("selector"));
            return;
        }
        if (spec.PodManagementPolicy is { } policy and not ("OrderedReady" or "Parallel"))
            errors.Invalid(Spec.Child("podManagementPolicy"), policy, "must be 'OrderedReady' or 'Parallel'");
        WorkloadRules.Counts(spec.Replicas, spec.MinReadySeconds, revisionHistoryLimit: null, errors);
        WorkloadRules.SelectorAndTemplate(spec.Selector, AsInPods(spec), "statefulset", errors);
        WorkloadRules.RunsForever(spec.Template, "StatefulSet", errors);
        errors.IfSet(Spec.Child("serviceName"), spec.ServiceName, NameRules.Dns1123Label);
        errors.NonNegative(Spec.Child("ordinals").Child("start"), spec.Ordinals?.Start);
        FieldPath rolling = Spec.Child("updateStrategy").Child("rollingUpdate");
        if (spec.UpdateStrategy is { Type: "OnDelete", RollingUpdate: not null } strategy)
            errors.Invalid(rolling, InternalValue.Of(strategy.RollingUpdate), "only allowed for updateStrategy 'RollingUpdate'");
        errors.NonNegative(rolling.Child("partition"), spec.UpdateStrategy?.RollingUpdate?.Partition);
        WorkloadRules.NumberOrPercent(spec.UpdateStrategy?.RollingUpdate?.MaxUnavailable, rolling.Child("maxUnavailable"), errors);
        WorkloadRules.AtMostAll(spec.UpdateStrategy?.RollingUpdate?.MaxUnavailable, rolling.Child("maxUnavailable"), errors);
    }

    protected override void ValidateUpdate(RequestContext c, StatefulSet obj, StatefulSet old, FieldErrors errors)
    {
        CheckSpec(obj, errors);
        CheckClaimNames(obj.Spec, errors);
        if (obj.Spec is not { } now || old.Spec is not { } was)
            return;
        errors.SameJson(Spec.Child("selector"), now.Selector, was.Selector);
        if (!JsonEquality.Same(was with { VolumeClaimTemplates = now.VolumeClaimTemplates }, was))
            errors.Invalid(Spec.Child("volumeClaimTemplates"),
                now.VolumeClaimTemplates is { } claims ? InternalValue.OfEach(claims) : null, FieldErrors.Immutable);
        errors.Same(Spec.Child("serviceName"), now.ServiceName, was.ServiceName);
        errors.Same(Spec.Child("podManagementPolicy"), now.PodManagementPolicy, was.PodManagementPolicy);
    }

    /// <summary>
    /// The template as it is in the pods of the set: claims replace the volumes of the same name, and the set determines the host names.
    /// </summary>
    private static PodTemplateSpec? AsInPods(StatefulSetSpec set)
    {
        if (set.Template?.Spec is not { } pod)
            return set.Template;
        Volume[] claims = [.. (set.VolumeClaimTemplates ?? []).DistinctBy(t => t.Name, StringComparer.Ordinal)
            .Select(t => new Volume
            {
                Name = t.Name,
                PersistentVolumeClaim = new PersistentVolumeClaimVolumeSource { ClaimName = t.Name },
            })];
        HashSet<string> names = [.. claims.Select(c => c.Name)];
        IEnumerable<Volume> others = (pod.Volumes ?? []).Where(v => !names.Contains(v.Name));
        return set.Template with { Spec = pod with { Volumes = [.. others, .. claims], Hostname = null, Subdomain = null } };
    }

    /// <summary>Templates are immutable, so they get what a client may or may not send when it writes the set back.</summary>
    private static PersistentVolumeClaim Default(PersistentVolumeClaim claim) => ClaimRules.WithPhase(
        claim is { ApiVersion: "v1", Kind: "PersistentVolumeClaim" }
            ? claim
            : claim with { ApiVersion = "v1", Kind = "PersistentVolumeClaim" });

    private static StatefulSetUpdateStrategy Default(StatefulSetUpdateStrategy strategy)
    {
        if (string.IsNullOrEmpty(strategy.Type))
            strategy = strategy with { Type = "RollingUpdate", RollingUpdate = strategy.RollingUpdate ?? new() };
        return strategy is { Type: "RollingUpdate", RollingUpdate: { Partition: null } rolling }
            ? strategy with { RollingUpdate = rolling with { Partition = 0 } }
            : strategy;
    }
}
