using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ApiServer.Authorization.Rbac;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Rbac;

namespace MiniKube.ControlPlane.ApiServer.Authorization.Bootstrap;

/// <summary>Creates the standard roles and bindings if they are missing, and adds the rules, selectors, subjects, labels and annotations
/// that an existing one lacks. A binding to another role is replaced if it has the bootstrapping label, and otherwise left alone.
/// An object annotated <c>autoupdate: "false"</c> is always left alone.</summary>
public sealed class RbacBootstrap(IObjectReader objects, IObjectWriter writer) : IStartupTask
{
    private const string ApiGroup = "rbac.authorization.k8s.io";
    private const string AutoUpdate = "rbac.authorization.kubernetes.io/autoupdate";
    private static readonly Dictionary<string, string> BootstrapLabels = new() { ["kubernetes.io/bootstrapping"] = "rbac-defaults" };

    public string Name => "rbac/bootstrap-roles";

    /// <summary>As in Kubernetes, a permission that an administrator has removed does not return before a restart.</summary>
    public TimeSpan? Interval => null;

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        IEnumerable<Task> clusterRoles = UserRoles.All.Concat(ComponentRoles.All).Concat(ControllerRoles.All)
            .Select(role => EnsureAsync("clusterroles", ClusterRoleOf(role), Complete, cancellationToken));
        IEnumerable<Task> roles = NamespacedRoles.All.Select(role => EnsureAsync("roles", RoleOf(role), Complete, cancellationToken));
        await Task.WhenAll(clusterRoles.Concat(roles));

        await Task.WhenAll(StandardBindings.All.Select(binding => binding.Namespace.Length == 0
            ? EnsureAsync("clusterrolebindings", ClusterBindingOf(binding), Complete, cancellationToken)
            : EnsureAsync("rolebindings", BindingOf(binding), Complete, cancellationToken)));
        await Task.WhenAll(StandardBindings.Renamed.Select(old => RemoveIfUnchangedAsync(ClusterBindingOf(old), cancellationToken)));
    }

    /// <summary>Its successor exists by now, and servers of earlier releases apply that too, so no permission is interrupted. If one of
    /// them starts and creates the binding again, the next start of this release removes it.</summary>
    private async Task RemoveIfUnchangedAsync(ClusterRoleBinding earlier, CancellationToken cancellationToken)
    {
        var descriptor = objects.Resource(ApiGroup, "clusterrolebindings");
        if ((await objects.FindAsync(descriptor, "", earlier.Name, cancellationToken))?.As<ClusterRoleBinding>() is not { } current
            || BootstrapLabels.Except(current.Labels).Any() || current.Annotations.GetValueOrDefault(AutoUpdate) == "false"
            || RoleRefOf(current) != RoleRefOf(earlier) || Missing(earlier.Subjects, current.Subjects).Count > 0)
            return;
        var options = new DeleteOptions { Preconditions = new() { Uid = current.Uid, ResourceVersion = current.ResourceVersion } };
        try
        {
            await writer.DeleteAsync(null, descriptor, "", current.Name, options, cancellationToken);
        }
        catch (StatusException e) when (e.IsNotFound || e.IsConflict)
        {
            // Another server has removed it, or an administrator has changed it.
        }
    }

    /// <param name="complete">Adds to the first what it lacks of the second; returns the same object if it lacks nothing.</param>
    private async Task EnsureAsync<T>(string resource, T wanted, Func<T, T, T> complete, CancellationToken cancellationToken)
        where T : class, IKubeObject
    {
        var descriptor = objects.Resource(ApiGroup, resource);
        T? current = (await objects.FindAsync(descriptor, wanted.Namespace, wanted.Name, cancellationToken))?.As<T>();
        if (current?.Annotations.GetValueOrDefault(AutoUpdate) == "false")
            return;
        if (current is not null && RoleRefOf(current) != RoleRefOf(wanted)) // roleRef is immutable
        {
            // Other manifests may use these names too.
            if (BootstrapLabels.Except(current.Labels).Any())
                return;
            var options = new DeleteOptions { Preconditions = new Preconditions { Uid = current.Uid } };
            await writer.DeleteAsync(null, descriptor, wanted.Namespace, wanted.Name, options, cancellationToken);
            current = null;
        }
        if (current is null)
            await StartupWrites.CreateOnceAsync(writer, descriptor, ApiObject.Of(wanted), cancellationToken);
        else if (!ReferenceEquals(complete(current, wanted), current) || MissingMetadata(current, wanted).Any())
            await writer.UpdateAsync(null, descriptor, wanted.Namespace, wanted.Name, Update, cancellationToken);

        void Update(ApiObject latest)
        {
            T completed = complete(latest.As<T>(), wanted);
            latest.Set(completed);
            foreach (var (member, entry) in MissingMetadata(completed, wanted))
                (latest.Edit()["metadata"]![member] ??= new JsonObject())[entry.Key] = entry.Value;
        }
    }

    private static (string? Kind, string? Name) RoleRefOf(IKubeObject obj) =>
        ((obj as RoleBinding)?.RoleRef ?? (obj as ClusterRoleBinding)?.RoleRef) is { } role ? (role.Kind, role.Name) : default;

    private static IEnumerable<(string Member, KeyValuePair<string, string> Entry)> MissingMetadata(IKubeObject current,
        IKubeObject wanted) => wanted.Labels.ExceptBy(current.Labels.Keys, l => l.Key).Select(l => ("labels", l))
            .Concat(wanted.Annotations.ExceptBy(current.Annotations.Keys, a => a.Key).Select(a => ("annotations", a)));

    private static ClusterRole Complete(ClusterRole current, ClusterRole wanted)
    {
        if (wanted.AggregationRule is null) // aggregation would replace the rules
            return Missing(current.Rules, wanted.Rules) is var rules && (rules.Count > 0 || current.AggregationRule is not null)
                ? current with { Rules = [.. current.Rules ?? [], .. rules], AggregationRule = null }
                : current;
        IReadOnlyList<LabelSelector> present = current.AggregationRule?.ClusterRoleSelectors ?? [];
        List<LabelSelector> missing =
            [.. wanted.AggregationRule.ClusterRoleSelectors!.Where(w => !present.Any(p => JsonEquality.Same(p, w)))];
        return missing.Count > 0
            ? current with { AggregationRule = new AggregationRule { ClusterRoleSelectors = [.. present, .. missing] } }
            : current;
    }

    private static Role Complete(Role current, Role wanted) =>
        Missing(current.Rules, wanted.Rules) is { Count: > 0 } missing
            ? current with { Rules = [.. current.Rules ?? [], .. missing] }
            : current;

    private static ClusterRoleBinding Complete(ClusterRoleBinding current, ClusterRoleBinding wanted) =>
        Missing(current.Subjects, wanted.Subjects) is { Count: > 0 } missing
            ? current with { Subjects = [.. current.Subjects ?? [], .. missing] }
            : current;

    private static RoleBinding Complete(RoleBinding current, RoleBinding wanted) =>
        Missing(current.Subjects, wanted.Subjects) is { Count: > 0 } missing
            ? current with { Subjects = [.. current.Subjects ?? [], .. missing] }
            : current;

    private static List<PolicyRule> Missing(IReadOnlyList<PolicyRule>? current, IReadOnlyList<PolicyRule>? wanted) =>
        [.. (wanted ?? []).Where(r => !RuleMatching.Covers(current ?? [], r))];

    private static List<Subject> Missing(IReadOnlyList<Subject>? current, IReadOnlyList<Subject>? wanted) =>
        [.. (wanted ?? []).Where(
            w => current?.Any(c => c.Kind == w.Kind && c.Name == w.Name && (c.Namespace ?? "") == (w.Namespace ?? "")) != true)];

    private static ClusterRole ClusterRoleOf(StandardRole role) => new()
    {
        ApiVersion = ApiGroup + "/v1",
        Kind = "ClusterRole",
        Metadata = MetaOf(role.Name, "", role.AggregatesTo),
        Rules = role.AggregatesFrom is null ? role.Rules : AggregatedRules(role.AggregatesFrom),
        AggregationRule = role.AggregatesFrom is null ? null : new AggregationRule
        {
            ClusterRoleSelectors = [new LabelSelector { MatchLabels =
                new Dictionary<string, string> { [AggregationLabel(role.AggregatesFrom)] = "true" } }],
        },
    };

    // The rules of the standard roles. Aggregated roles that users add are evaluated when requests are authorized.
    private static List<PolicyRule> AggregatedRules(string target) =>
        [.. UserRoles.All.Where(r => r.AggregatesTo == target).SelectMany(
            r => r.AggregatesFrom is null ? r.Rules : AggregatedRules(r.AggregatesFrom))];

    private static Role RoleOf(StandardRole role) => new()
    {
        ApiVersion = ApiGroup + "/v1",
        Kind = "Role",
        Metadata = MetaOf(role.Name, role.Namespace, null),
        Rules = role.Rules,
    };

    private static ClusterRoleBinding ClusterBindingOf(StandardBinding binding) => new()
    {
        ApiVersion = ApiGroup + "/v1",
        Kind = "ClusterRoleBinding",
        Metadata = MetaOf(binding.Name, "", null),
        RoleRef = new RoleRef { ApiGroup = ApiGroup, Kind = "ClusterRole", Name = binding.Role },
        Subjects = binding.Subjects,
    };

    private static RoleBinding BindingOf(StandardBinding binding) => new()
    {
        ApiVersion = ApiGroup + "/v1",
        Kind = "RoleBinding",
        Metadata = MetaOf(binding.Name, binding.Namespace, null),
        RoleRef = new RoleRef { ApiGroup = ApiGroup, Kind = "Role", Name = binding.Role },
        Subjects = binding.Subjects,
    };

    private static string AggregationLabel(string target) => $"rbac.authorization.k8s.io/aggregate-to-{target}";

    private static ObjectMeta MetaOf(string name, string ns, string? aggregatesTo) => new()
    {
        Name = name,
        Namespace = ns.Length == 0 ? null : ns,
        Labels = aggregatesTo is null
            ? BootstrapLabels
            : new Dictionary<string, string>(BootstrapLabels) { [AggregationLabel(aggregatesTo)] = "true" },
        Annotations = new Dictionary<string, string> { [AutoUpdate] = "true" },
    };
}
