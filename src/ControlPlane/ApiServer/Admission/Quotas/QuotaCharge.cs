using System.Collections.ObjectModel;
using MiniKube.ControlPlane.ApiServer.Identity;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Devices;

namespace MiniKube.ControlPlane.ApiServer.Admission.Quotas;

/// <summary>What one write asks of the quotas of its namespace. It copies what it needs from the request, which is not thread-safe.
/// </summary>
internal sealed class QuotaCharge
{
    private readonly string _key;
    private readonly string _uid;
    private readonly long _oldRevision;
    private readonly bool _isUpdate;
    private readonly IKubeObject? _oldContent;
    private readonly Dictionary<string, Quantity> _oldUsage;
    private readonly bool _isEventFromNode;
    private readonly long _began;

    public QuotaCharge(AdmissionAttributes request)
    {
        Resource = request.Resource;
        Namespace = request.Namespace;
        IsDryRun = request.DryRun;
        Time = request.Context.Time;
        Writer = request.Context.Writer;
        _began = Time.GetTimestamp();
        _key = StoredObject.KeyOf(Namespace, request.Object!.Metadata.Name);
        _uid = request.Object.Metadata.Uid;
        _isEventFromNode = QuotaUsage.IsEvent(Kind) && NodeIdentity.ActsForNode(request.User, Namespace);

        var now = Time.GetUtcNow();
        Content = ContentOf(Resource, request.Object);
        Usage = QuotaUsage.Of(Kind, Content, now);
        _isUpdate = request.OldObject is not null;
        _oldRevision = request.OldObject?.Metadata.Revision ?? 0;
        _oldContent = request.OldObject is null ? null : ContentOf(Resource, request.OldObject);
        _oldUsage = QuotaUsage.Of(Kind, _oldContent, now);

        // These charges write no status, so no conflict would reveal that a cache is behind.
        NeedsFreshRead = IsDryRun || IsMirrorPod;
    }

    public ResourceDescriptor Resource { get; }

    public string Namespace { get; }

    public bool IsDryRun { get; }

    public TimeProvider Time { get; }

    public IObjectWriter Writer { get; }

    /// <inheritdoc cref="ContentOf"/>
    public IKubeObject? Content { get; }

    /// <summary>What the whole object uses.</summary>
    public Dictionary<string, Quantity> Usage { get; }

    /// <summary>Whether the limits in a quota's spec apply before the controller has copied them to the status.</summary>
    public required bool AppliesSpecAtOnce { get; init; }

    /// <summary>A mirror pod counts only against other mirror pods, and is not recorded in the status.</summary>
    public bool IsMirrorPod => !QuotaUsage.IsCharged(Content);

    /// <summary>Equal for resources whose objects can use the same limits. Both pods and claims use extended resources.</summary>
    public string Family => Content is ResourceClaim ? "pods" : StoredNameOf(Resource);

    public TimeSpan Age => Time.GetElapsedTime(_began);

    /// <summary>Completes with the reason for a refusal, or with null once all quotas have been charged.</summary>
    public TaskCompletionSource<string?> Decision { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>The amounts that have been charged so far, by the name of the quota.</summary>
    public Dictionary<string, Dictionary<string, Quantity>> Charged { get; } = new(StringComparer.Ordinal);

    /// <summary>Whether the next evaluation must see everything that the store has.</summary>
    public bool NeedsFreshRead { get; set; }

    private GroupResource Kind => Resource.Type.GroupResource;

    /// <summary>The record of an object whose content matters to quotas. Null for an object that is only counted.</summary>
    public static IKubeObject? ContentOf(ResourceDescriptor resource, ITypedObject obj) => resource.QualifiedResource switch
    {
        "pods" => obj.As<Pod>(),
        "services" => obj.As<Service>(),
        "persistentvolumeclaims" => obj.As<PersistentVolumeClaim>(),
        "resourceclaims.resource.k8s.io" => obj.As<ResourceClaim>(),
        _ => null,
    };

    /// <summary>Equal for resources that have the same objects, such as the Events of both API groups.</summary>
    public static string StoredNameOf(ResourceDescriptor resource) =>
        QuotaUsage.IsEvent(resource.Type.GroupResource) ? "events" : resource.QualifiedResource;

    /// <summary>The spec of a quota, with the limits that apply now. Null if it has none, or does not cover the object.</summary>
    public ResourceQuotaSpec? LimitsOf(ResourceQuota quota)
    {
        if (quota.Spec?.Hard is null || !QuotaScopes.Covers(quota.Spec, Content))
        {
            return null;
        }

        var hard = AppliesSpecAtOnce ? quota.Spec.Hard : PublishedLimits(quota.Spec.Hard, quota.Status);
        return hard.Count > 0 ? quota.Spec with { Hard = hard } : null;
    }

    /// <summary>What the write adds to the usage of the limits of a quota.</summary>
    /// <param name="devices">What a claim uses of extended resources.</param>
    public Dictionary<string, Quantity> IncreaseOf(ResourceQuotaSpec limits, Dictionary<string, Quantity>? devices = null)
    {
        var usage = devices is null ? Usage : DeviceQuota.Sum(Usage.Concat(devices));

        // An object that the quota did not cover before the update counts like a new one.
        var wasCovered = _isUpdate && QuotaScopes.Covers(limits, _oldContent);
        var increase = wasCovered ? QuotaUsage.Increase(_oldUsage, usage) : usage;
        return increase.Where(amount => limits.Hard!.ContainsKey(amount.Key)).ToDictionary(StringComparer.Ordinal);
    }

    /// <summary>Whether the objects already include the result of this write.</summary>
    public bool IsStoredIn(ObjectSnapshot objects)
    {
        var found = objects.Readable.Find(_key);
        return found is not null && found.ResourceVersion > _oldRevision && found.Uid == _uid;
    }

    /// <summary>Why the wanted amounts do not fit into a quota; null if they do.</summary>
    public string? Refusal(string quota, IReadOnlyDictionary<string, Quantity> hard, Dictionary<string, Quantity> wanted,
        Dictionary<string, Quantity> used)
    {
        var names = wanted.Keys.Order(StringComparer.Ordinal).ToList();
        var over = names.FindAll(name => used[name] + wanted[name] > hard[name]);
        if (over.Count > 0)
        {
            return $"exceeded quota: {quota}, requested: {Print(over, wanted)}, used: {Print(over, used)}, limited: {Print(over, hard)}";
        }

        // The kubelet, proxy and add-ons of any node can create Events in any namespace, so they are refused once half of a quota is
        // used, no matter by whom.
        if (_isEventFromNode && names.Exists(name => 2 * used[name].Value >= hard[name].Value))
        {
            return $"exceeded quota: {quota}, used: {Print(names, used)}, limited: {Print(names, hard)}: "
                + "nodes and pods of other namespaces can create events only while less than half of the quota is used";
        }

        return null;
    }

    /// <summary>In Kubernetes, a new or lower limit applies only once the controller has copied it to the status.</summary>
    private static Dictionary<string, Quantity> PublishedLimits(IReadOnlyDictionary<string, Quantity> spec, ResourceQuotaStatus? status)
    {
        var hard = new Dictionary<string, Quantity>(StringComparer.Ordinal);
        foreach (var (name, published) in status?.Hard ?? ReadOnlyDictionary<string, Quantity>.Empty)
        {
            if (spec.TryGetValue(name, out var wanted))
            {
                hard[name] = wanted > published ? wanted : published;
            }
        }

        return hard;
    }

    private static string Print(IEnumerable<string> names, IReadOnlyDictionary<string, Quantity> values) =>
        string.Join(',', names.Select(name => $"{name}={values[name].Canonical()}"));
}
