using MiniKube.ControlPlane.ApiServer.Admission.Quotas;
using MiniKube.ControlPlane.ApiServer.Identity;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ApiServer.Admission;

/// <summary>Refuses objects that would exceed a quota of their namespace. As in Kubernetes, all waiting requests are charged in one write
/// of the quota's status, which also keeps several servers from exceeding it together. Unlike Kubernetes, the existing objects are
/// counted too, so that a deletion or a failed write makes room without the controller.</summary>
public sealed class ResourceQuotaPlugin(IObjectReader objects) : IMutatingAdmission, IValidatingAdmission
{
    public const string PluginName = "ResourceQuota";

    private readonly QuotaEvaluator _evaluator = new(objects);

    public string Name => PluginName;

    public IReadOnlyList<LimitedResource> LimitedResources { get; init; } = [];

    public bool Handles(AdmissionOperation operation) => operation is AdmissionOperation.Create or AdmissionOperation.Update;

    /// <summary>Checks the quota early, without modifying the object. Node ports are allocated before validation, so requests that
    /// exceed the quota could otherwise hold all of them temporarily.</summary>
    public ValueTask AdmitAsync(AdmissionAttributes attributes, CancellationToken cancellationToken) =>
        attributes.Is("", "services") && attributes.Object?.As<Service>().Spec?.Type is "NodePort" or "LoadBalancer"
            ? ValidateAsync(new AdmissionAttributes
            {
                Context = attributes.Context.AsDryRun(),
                Operation = attributes.Operation,
                Object = attributes.Object,
                OldObject = attributes.OldObject,
            }, cancellationToken)
            : default;

    public async ValueTask ValidateAsync(AdmissionAttributes attributes, CancellationToken cancellationToken)
    {
        if (attributes.Namespace.Length == 0 || !MayUseMore(attributes) || attributes.Object is not { } obj
            || attributes.Resource.Virtual is not null)
            return;
        if (!attributes.Context.IsStrict && QuotaUsage.IsEvent(attributes.Resource.Type.GroupResource)) return; // as in Kubernetes
        var content = QuotaCharge.ContentOf(attributes.Resource, obj);
        var all = await objects.SnapshotAsync(objects.Resource("", "resourcequotas"), cancellationToken);
        var quotas = all.InNamespace(attributes.Namespace)
            .Select(o => o.As<ResourceQuota>())
            .Where(q => q.Spec is not null && QuotaScopes.Covers(q.Spec, content))
            .ToList();
        if (LimitedResources.Count > 0) RequireQuotas(attributes, content, [.. quotas.Select(q => q.Spec!)]);
        if (quotas.Count == 0) return;

        var charge = new QuotaCharge(attributes) { AppliesSpecAtOnce = attributes.Context.IsStrict };
        var usesQuota = false;
        foreach (var quota in quotas)
        {
            var limits = charge.LimitsOf(quota);
            if (limits is not null)
            {
                CheckPod(attributes, charge, quota.Name, limits);
                usesQuota |= charge.IncreaseOf(limits).Count > 0 || SharedDeviceUsage.Matters(limits, content, charge.Usage);
            }
        }

        if (usesQuota)
        {
            await ChargeAsync(attributes, charge, cancellationToken);
        }
    }

    private static void CheckPod(AdmissionAttributes attributes, QuotaCharge charge, string quota, ResourceQuotaSpec limits)
    {
        var isNewMirrorPod = charge.IsMirrorPod && attributes.OldObject is null;
        if (attributes.Context.IsStrict && isNewMirrorPod && !NodeIdentity.IsNode(attributes.User))
        {
            throw attributes.Forbidden($"failed quota: {quota}: only nodes can create mirror pods");
        }

        List<string> missing = attributes.Is("", "pods") ? [.. QuotaUsage.Unspecified((Pod)charge.Content!, limits.Hard!.Keys)] : [];
        if (missing.Count > 0)
        {
            throw attributes.Forbidden($"failed quota: {quota}: must specify {string.Join("; ", missing)}");
        }
    }

    /// <summary>Unlike Kubernetes, which gives up after ten seconds, this waits for a slow store up to the request's deadline.</summary>
    private async ValueTask ChargeAsync(AdmissionAttributes attributes, QuotaCharge charge, CancellationToken cancellationToken)
    {
        var reservation = _evaluator.Begin(charge);
        attributes.Context.Locks?.Add(reservation);
        using var unwritten = attributes.Context.Locks is null ? reservation : null;

        var refusal = await charge.Decision.Task.WaitAsync(cancellationToken);
        if (refusal is not null)
        {
            throw attributes.Forbidden(refusal);
        }
    }

    /// <summary>Allows updates that do not increase the usage of an existing object, such as the removal of a finalizer.</summary>
    private void RequireQuotas(AdmissionAttributes a, IKubeObject? content, ResourceQuotaSpec[] quotas)
    {
        var (kind, now) = (a.Resource.Type.GroupResource, a.Context.Time.GetUtcNow());
        var before = a.OldObject is { } old ? QuotaCharge.ContentOf(a.Resource, old) : null;
        var (usage, usedBefore) = (QuotaUsage.Of(kind, content, now), QuotaUsage.Of(kind, before, now));
        var usesMore = before is null || QuotaUsage.Increase(usedBefore, usage).Count > 0;
        foreach (var limited in LimitedResources.Where(l => l.ApiGroup == kind.Group && l.Resource == kind.Resource))
        {
            if (limited.Refusal(content, usage, quotas) is not { } reason) continue;
            if (usesMore || limited.Refusal(before, usedBefore, quotas) != reason) throw a.Forbidden(reason);
        }
    }

    // Updates can increase the usage: the type of a Service, the size of a claim, the resources of a pod. A deadline moves a pod
    // to other quotas.
    private static bool MayUseMore(AdmissionAttributes a) => a.Operation == AdmissionOperation.Create ? a.Subresource.Length == 0
        : a.Is("", "services") || a.Is("", "persistentvolumeclaims") || a.Is("", "pods", "resize")
            || (a.Is("", "pods") && HasDeadline(a.Object) && !HasDeadline(a.OldObject));

    private static bool HasDeadline(ApiObject? pod) => pod?.As<Pod>().Spec?.ActiveDeadlineSeconds is not null;
}
