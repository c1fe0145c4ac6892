using System.Collections.ObjectModel;
using MiniKube.ControlPlane.ApiServer.Identity;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Devices;
using MiniKube.Machinery.Hosting.Loops;

namespace MiniKube.ControlPlane.ApiServer.Admission;

/// <summary>Refuses objects that would exceed a quota of their namespace. Usage is counted from the existing objects, not from the quota's
/// status, so deletions count at once. One object after the other is counted and written, or many requests at once would exceed a quota;
/// only several servers may together exceed it, by one object each. The status is updated in the process.</summary>
public sealed class ResourceQuotaPlugin(IObjectReader objects) : IMutatingAdmission, IValidatingAdmission
{
    public const string PluginName = "ResourceQuota";

    /// <summary>How long a request waits for those before it. Kubernetes waits as long.</summary>
    private static readonly TimeSpan EvaluationTimeout = TimeSpan.FromSeconds(10);

    /// <summary>One lock per namespace and resource, shared by both Event API groups. It is held during the write, which for custom
    /// resources can include a call to a conversion webhook.</summary>
    private readonly KeyedLocks _locks = new();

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
        var content = Content(attributes.Resource, obj);
        var all = await objects.SnapshotAsync(objects.Resource("", "resourcequotas"), cancellationToken);
        var quotas = all.InNamespace(attributes.Namespace)
            .Select(o => o.As<ResourceQuota>())
            .Where(q => q.Spec is not null && QuotaScopes.Covers(q.Spec, content))
            .ToList();
        if (LimitedResources.Count > 0) RequireQuotas(attributes, content, [.. quotas.Select(q => q.Spec!)]);
        if (!attributes.Context.IsStrict) quotas = quotas.ConvertAll(WithPublishedLimits);
        quotas.RemoveAll(q => q.Spec!.Hard is not { Count: > 0 });
        if (quotas.Count == 0) return;
        if (attributes.Context.IsStrict && !QuotaUsage.IsCharged(content) && attributes.OldObject is null
            && !NodeIdentity.IsNode(attributes.User))
            throw attributes.Forbidden($"failed quota: {quotas[0].Name}: only nodes can create mirror pods");
        await ChargeAsync(attributes, content, quotas, cancellationToken);
    }

    private async ValueTask ChargeAsync(AdmissionAttributes attributes, IKubeObject? content, List<ResourceQuota> quotas,
        CancellationToken cancellationToken)
    {
        var now = attributes.Context.Time.GetUtcNow();
        var kind = attributes.Resource.Type.GroupResource;
        var usage = QuotaUsage.Of(kind, content, now);
        var before = attributes.OldObject is { } old ? Content(attributes.Resource, old) : null;
        var isShared = quotas.Exists(q => SharedDeviceUsage.Matters(q.Spec!, content, usage));
        var isCounted = !attributes.DryRun && (isShared || quotas.Exists(q => usage.Keys.Any(q.Spec!.Hard!.ContainsKey)));
        var held = isCounted ? await EnterAsync(attributes, cancellationToken) : null;
        using var unwritten = attributes.Context.Locks is null ? held : null;
        if (held is not null) attributes.Context.Locks?.Add(held);
        var present = new Lazy<Task<ObjectSnapshot>>(() => objects.FreshSnapshotAsync(attributes.Resource, cancellationToken).AsTask());
        var shared = isShared ? await SharedDeviceUsage.ReadAsync(objects, attributes.Namespace, content, now, cancellationToken) : null;
        if (shared is not null) usage = DeviceQuota.Sum(usage.Concat(shared.Wanted));
        foreach (var quota in quotas)
        {
            // An object that the quota did not cover before the update counts like a new one.
            var wanted = attributes.OldObject is not null && QuotaScopes.Covers(quota.Spec!, before)
                ? QuotaUsage.Increase(QuotaUsage.Of(kind, before, now), usage)
                : usage;
            await CheckAsync(attributes, quota, wanted, present, shared, cancellationToken);
        }
    }

    /// <summary>In Kubernetes, a new or lower limit applies only once the controller has copied it to the status.</summary>
    private static ResourceQuota WithPublishedLimits(ResourceQuota quota)
    {
        var hard = new Dictionary<string, Quantity>(StringComparer.Ordinal);
        foreach (var (name, published) in quota.Status?.Hard ?? ReadOnlyDictionary<string, Quantity>.Empty)
            if (quota.Spec!.Hard?.TryGetValue(name, out var wanted) == true) hard[name] = wanted > published ? wanted : published;
        return quota with { Spec = quota.Spec! with { Hard = hard } };
    }

    /// <summary>Allows updates that do not increase the usage of an existing object, such as the removal of a finalizer.</summary>
    private void RequireQuotas(AdmissionAttributes a, IKubeObject? content, ResourceQuotaSpec[] quotas)
    {
        var (kind, now) = (a.Resource.Type.GroupResource, a.Context.Time.GetUtcNow());
        var before = a.OldObject is { } old ? Content(a.Resource, old) : null;
        var (usage, usedBefore) = (QuotaUsage.Of(kind, content, now), QuotaUsage.Of(kind, before, now));
        var usesMore = before is null || QuotaUsage.Increase(usedBefore, usage).Count > 0;
        foreach (var limited in LimitedResources.Where(l => l.ApiGroup == kind.Group && l.Resource == kind.Resource))
        {
            if (limited.Refusal(content, usage, quotas) is not { } reason) continue;
            if (usesMore || limited.Refusal(before, usedBefore, quotas) != reason) throw a.Forbidden(reason);
        }
    }

    /// <exception cref="StatusException">500: other requests take too long.</exception>
    private async ValueTask<IDisposable> EnterAsync(AdmissionAttributes a, CancellationToken cancellationToken)
    {
        using var deadline = new CancellationTokenSource(EvaluationTimeout, a.Context.Time);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(deadline.Token, cancellationToken);
        try
        {
            var resource = QuotaUsage.IsEvent(a.Resource.Type.GroupResource) ? "events" : a.Resource.QualifiedResource;
            if (a.Is("resource.k8s.io", "resourceclaims")) resource = "pods"; // both use extended resources
            var key = $"{a.Namespace}/{resource}";
            // Only one request of each user waits for the lock, so users take turns.
            using var place = await _locks.EnterAsync($"{key}/{Callers.KeyOf(a.User)}", stop.Token);
            return await _locks.EnterAsync(key, stop.Token);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw ApiErrors.InternalError("resource quota evaluation timed out");
        }
    }

    // Updates can increase the usage: the type of a Service, the size of a claim, the resources of a pod. A deadline moves a pod
    // to other quotas.
    private static bool MayUseMore(AdmissionAttributes a) => a.Operation == AdmissionOperation.Create ? a.Subresource.Length == 0
        : a.Is("", "services") || a.Is("", "persistentvolumeclaims") || a.Is("", "pods", "resize")
            || (a.Is("", "pods") && HasDeadline(a.Object) && !HasDeadline(a.OldObject));

    /// <summary>The kubelet, proxy and add-ons of any node can create Events in any namespace, so they are refused once half of a
    /// quota is used, no matter by whom.</summary>
    private static bool IsEventFromNode(AdmissionAttributes a) => QuotaUsage.IsEvent(a.Resource.Type.GroupResource)
        && NodeIdentity.ActsForNode(a.User, a.Namespace);

    private static bool HasDeadline(ApiObject? pod) => pod?.As<Pod>().Spec?.ActiveDeadlineSeconds is not null;

    /// <param name="present">The objects of the same kind. They are read once for all quotas, and only if one of them counts.</param>
    private static async ValueTask CheckAsync(AdmissionAttributes attributes, ResourceQuota quota, Dictionary<string, Quantity> wanted,
        Lazy<Task<ObjectSnapshot>> present, SharedDeviceUsage? shared, CancellationToken cancellationToken)
    {
        var hard = quota.Spec!.Hard!;
        if (attributes.Is("", "pods"))
        {
            var missing = QuotaUsage.Unspecified(attributes.Object!.As<Pod>(), hard.Keys).ToList();
            if (missing.Count > 0) throw attributes.Forbidden($"failed quota: {quota.Name}: must specify {string.Join("; ", missing)}");
        }

        var touched = wanted.Keys.Where(hard.ContainsKey).Order(StringComparer.Ordinal).ToList();
        if (touched.Count == 0) return;
        var used = Used(attributes, attributes.Resource, quota.Spec, await present.Value);
        if (shared is not null && QuotaScopes.Covers(quota.Spec, null)) used = DeviceQuota.Sum(used.Concat(shared.Used));
        var over = touched.Where(r => used.GetValueOrDefault(r, Quantity.Zero) + wanted[r] > hard[r]).ToList();
        if (over.Count > 0)
            throw attributes.Forbidden(
                $"exceeded quota: {quota.Name}, requested: {Print(over, wanted)}, used: {Print(over, used)}, limited: {Print(over, hard)}");
        if (IsEventFromNode(attributes) && touched.Exists(r => 2 * used[r].Value >= hard[r].Value))
            throw attributes.Forbidden($"exceeded quota: {quota.Name}, used: {Print(touched, used)}, limited: {Print(touched, hard)}: "
                + "nodes and pods of other namespaces can create events only while less than half of the quota is used");
        if (!attributes.DryRun && QuotaUsage.IsCharged(Content(attributes.Resource, attributes.Object!)))
            await RecordAsync(attributes, quota, touched.ToDictionary(r => r, r => used.GetValueOrDefault(r, Quantity.Zero) + wanted[r]),
                cancellationToken);
    }

    private static Dictionary<string, Quantity> Used(AdmissionAttributes attributes, ResourceDescriptor resource, ResourceQuotaSpec spec,
        ObjectSnapshot all)
    {
        var now = attributes.Context.Time.GetUtcNow();
        var used = new Dictionary<string, Quantity>(StringComparer.Ordinal);
        var members = all.InNamespace(attributes.Namespace);
        if (Content(resource, attributes.Object!) is not { } added)
        {
            // Reading objects that are only counted would make each request as expensive as the namespace is large.
            var count = QuotaScopes.Covers(spec, null) ? members.Count() : 0;
            return QuotaUsage.OfAny(resource.Type.GroupResource).Keys
                .ToDictionary(name => name, _ => Quantity.FromValue(count), StringComparer.Ordinal);
        }

        var countsAll = !QuotaUsage.IsCharged(added);
        var contents = members.Select(o => Content(resource, o)).Where(c => countsAll || QuotaUsage.IsCharged(c));
        foreach (var content in contents.Where(c => QuotaScopes.Covers(spec, c)))
        {
            foreach (var (name, quantity) in QuotaUsage.Of(resource.Type.GroupResource, content, now))
                used[name] = used.TryGetValue(name, out var sum) ? sum + quantity : quantity;
        }

        return used;
    }

    /// <summary>The record of an object whose content matters to quotas. Null for an object that is only counted.</summary>
    private static IKubeObject? Content(ResourceDescriptor resource, ITypedObject obj) => resource.QualifiedResource switch
    {
        "pods" => obj.As<Pod>(),
        "services" => obj.As<Service>(),
        "persistentvolumeclaims" => obj.As<PersistentVolumeClaim>(),
        "resourceclaims.resource.k8s.io" => obj.As<ResourceClaim>(),
        _ => null,
    };

    private static async ValueTask RecordAsync(AdmissionAttributes attributes, ResourceQuota quota, Dictionary<string, Quantity> used,
        CancellationToken cancellationToken)
    {
        var quotas = attributes.Context.Objects.Resource("", "resourcequotas");
        try
        {
            await attributes.Context.Writer.UpdateAsync(null, quotas, quota.Namespace, quota.Name, Record, cancellationToken, "status");
        }
        catch (StatusException e) when (e.IsNotFound)
        {
            // It has been deleted in the meantime.
        }

        void Record(ApiObject obj)
        {
            var latest = obj.As<ResourceQuota>();
            var record = new Dictionary<string, Quantity>(latest.Status?.Used ?? new Dictionary<string, Quantity>());
            foreach (var (resource, quantity) in used) record[resource] = quantity.Canonical();
            var hard = attributes.Context.IsStrict ? latest.Spec?.Hard : latest.Status?.Hard;
            obj.Set(latest with { Status = new ResourceQuotaStatus { Hard = hard, Used = record } });
        }
    }

    private static string Print(IEnumerable<string> names, IReadOnlyDictionary<string, Quantity> values) =>
        string.Join(",", names.Select(n => $"{n}={values.GetValueOrDefault(n, Quantity.Zero).Canonical()}"));
}
