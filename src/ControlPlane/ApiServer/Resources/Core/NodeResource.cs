using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ApiServer.Backends.Kubelets;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.ControlPlane.ApiServer.Resources.Pods;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Meta.Validation;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ApiServer.Resources.Core;

public static class NodeResource
{
    public static ResourceDescriptor Descriptor { get; } = new()
    {
        Type = BuiltInResources.Of<Node>(),
        Strategy = new NodeStrategy(),
        Printer = new NodeTable(),
        Handlers = new Dictionary<string, ISubresourceHandler>
        {
            ["proxy"] = new NodeProxyHandler(),
        },
        StoragePrefix = "minions",
    };
}

/// <summary>A kubelet creates its node with a status. The address ranges and the provider id can be set only once.</summary>
public sealed class NodeStrategy : DefaultingStrategy<Node>
{
    public override IReadOnlyList<GatedField> GatedFields { get; } =
        [new("InPlacePodVerticalScalingSchedulerPreemption", "spec.podPreemptionPolicy")];

    public override IReadOnlyDictionary<string, Func<JsonElement, string>> SelectableFields { get; } =
        Selectable.Of("spec.unschedulable=false");

    /// <summary>The status that a kubelet registers with is kept.</summary>
    public override JsonObject? CreateStatus(RequestContext c) => null;

    public override IEnumerable<FieldError> ValidateSubresourceUpdate(RequestContext c, string subresource, ApiObject obj, ApiObject old)
    {
        var errors = new FieldErrors(c);
        NodeStatus? status = obj.As<Node>().Status;
        CheckResources(status, errors);
        DeclaredFeatureRules.Check(status?.DeclaredFeatures ?? [], errors);
        var seen = new HashSet<(string, string)>();
        foreach (var (i, address) in (status?.Addresses ?? []).Index().Where(a => !seen.Add((a.Item.Type, a.Item.Address))))
            errors.Duplicate(FieldPath.Of("status", "addresses").Index(i), InternalValue.Of(address));
        return errors;
    }

    public override IEnumerable<string> Warn(RequestContext c, ApiObject obj)
    {
        NodeSpec? spec = obj.As<Node>().Spec;
        IEnumerable<string> ofRanges = AddressWarnings.OfCidrs(spec?.PodCIDRs, "spec.podCIDRs");
        return spec?.ExternalID is null
            ? ofRanges
            : ofRanges.Prepend("spec.externalID: this field is deprecated, and is unused by Kubernetes");
    }

    protected override Node Default(Node obj)
    {
        if (obj.Status is { Allocatable: null, Capacity: { } capacity } status)
            obj = obj with { Status = status with { Allocatable = capacity } };
        // podCIDR is the first of podCIDRs; where they disagree, podCIDR takes precedence.
        if (obj.Spec is { PodCIDR: { Length: > 0 } range, PodCIDRs: var all } && (all is not [var first, ..] || first != range))
            return obj with { Spec = obj.Spec with { PodCIDRs = [range] } };
        return obj.Spec is { PodCIDRs: { Count: > 0 } ranges } && string.IsNullOrEmpty(obj.Spec.PodCIDR)
            ? obj with { Spec = obj.Spec with { PodCIDR = ranges[0] } } : obj;
    }

    protected override void Validate(RequestContext c, Node obj, FieldErrors errors)
    {
        Taints(obj.Spec?.Taints ?? [], FieldPath.Of("metadata", "taints"), errors); // the path that Kubernetes reports
        ObsoleteAnnotations.CheckNode(obj.Annotations, FieldPath.Of("metadata", "annotations"), errors);
        CheckResources(obj.Status, errors);
        DeclaredFeatureRules.Check(obj.Status?.DeclaredFeatures ?? [], errors);
        IReadOnlyList<string> ranges = obj.Spec?.PodCIDRs ?? [];
        for (int i = 0; i < ranges.Count; i++)
            errors.RuleIfNew(Spec.Child("podCIDRs").Index(i), ranges[i], AddressRules.Cidr);
        if (AddressRules.RepeatFamily(ranges))
            errors.Invalid(Spec.Child("podCIDRs"), ranges, "may specify no more than one CIDR for each IP family");
    }

    protected override void ValidateUpdate(RequestContext c, Node obj, Node old, FieldErrors errors)
    {
        Validate(c, obj, errors);
        if (old.Spec?.PodCIDRs is { Count: > 0 } ranges && !ranges.SequenceEqual(obj.Spec?.PodCIDRs ?? [], StringComparer.Ordinal))
            errors.Forbidden(Spec.Child("podCIDRs"), "node updates may not change podCIDR except from \"\" to valid");
        if (old.Spec?.ProviderID is { Length: > 0 } id && id != obj.Spec?.ProviderID)
            errors.Invalid(Spec.Child("providerID"), null,
                $"field cannot be {(string.IsNullOrEmpty(obj.Spec?.ProviderID) ? "cleared" : "modified")} once set");
    }

    private static (string Member, IReadOnlyDictionary<string, Quantity>? Amounts)[] ResourceLists(NodeStatus? status) =>
        [("capacity", status?.Capacity), ("allocatable", status?.Allocatable)];

    private static void CheckResources(NodeStatus? status, FieldErrors errors)
    {
        foreach (var (member, amounts) in ResourceLists(status))
            errors.TooMany(FieldPath.Of("status", member), amounts?.Count, OwnLimits.NodeResources);
        foreach (var (member, amounts) in ResourceLists(status))
            foreach (var (name, amount) in amounts?.Where(amount => amount.Value.Sign < 0) ?? [])
                errors.InvalidIfNew(FieldPath.Of("status", member, name), amount, "must be greater than or equal to 0");
    }

    internal static void Taints(IReadOnlyList<Taint> taints, FieldPath path, FieldErrors errors)
    {
        var seen = new HashSet<(string, string)>();
        for (int i = 0; i < taints.Count; i++)
        {
            FieldPath at = path.Index(i);
            errors.Rule(at.Child("key"), taints[i].Key, NameRules.QualifiedName(taints[i].Key));
            errors.Rule(at.Child("value"), taints[i].Value ?? "", NameRules.LabelValue(taints[i].Value ?? ""));
            if (!seen.Add((taints[i].Key, taints[i].Effect)))
                errors.Add(FieldError.Duplicate(at, InternalValue.Of(taints[i])) with
                {
                    Detail = "taints must be unique by key and effect pair",
                });
        }
    }
}
