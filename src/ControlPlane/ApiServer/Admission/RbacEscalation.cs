using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ApiServer.Authorization;
using MiniKube.ControlPlane.ApiServer.Authorization.Rbac;
using MiniKube.ControlPlane.ApiServer.Identity;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Types.Rbac;

namespace MiniKube.ControlPlane.ApiServer.Admission;

/// <summary>Prevents users from granting permissions that they do not have. A role may contain only permissions that its author holds,
/// unless the author may <c>escalate</c> it; a binding may refer only to a role whose permissions its author holds, unless the author may
/// <c>bind</c> it.</summary>
public sealed class RbacEscalation(RbacAuthorizer rbac, IAuthorizer authorizer) : IValidatingAdmission
{
    public const string PluginName = "RbacEscalation";
    private const string Group = "rbac.authorization.k8s.io";

    // An aggregated role gets whatever permissions are ever added to the roles that it selects.
    private static readonly PolicyRule[] FullAuthority =
        [new() { Verbs = ["*"], ApiGroups = ["*"], Resources = ["*"] }, new() { Verbs = ["*"], NonResourceURLs = ["*"] }];

    public string Name => PluginName;

    public bool Handles(AdmissionOperation operation) => operation is AdmissionOperation.Create or AdmissionOperation.Update;

    public async ValueTask ValidateAsync(AdmissionAttributes a, CancellationToken cancellationToken)
    {
        if (a.Resource is not { Group: Group, IsCustom: false } || a.Object is not { } obj) return;
        if (a.User.InGroup(UserInfo.Masters)) return;
        if (a.OldObject is { } old && JsonNode.DeepEquals(GrantingPart(obj), GrantingPart(old))) return;
        switch (a.Resource.Resource)
        {
            case "roles" or "clusterroles":
                if (!await MayAsync(a, "escalate", a.Resource.Resource, a.ObjectName, cancellationToken))
                    await RoleAsync(a, obj, cancellationToken);
                break;
            case "rolebindings" or "clusterrolebindings":
                await BindingAsync(a, obj, cancellationToken);
                break;
        }
    }

    // Everything but what the garbage collector and the server write. Labels count: they make a role part of aggregated roles.
    private static JsonObject GrantingPart(ApiObject obj)
    {
        var rest = obj.Document.DeepClone().AsObject();
        foreach (var member in (ReadOnlySpan<string>)["ownerReferences", "finalizers", "managedFields", "resourceVersion"])
            (rest["metadata"] as JsonObject)?.Remove(member);
        return rest;
    }

    private async ValueTask RoleAsync(AdmissionAttributes a, ApiObject role, CancellationToken cancellationToken)
    {
        var isNamespaced = a.Resource.Resource == "roles";
        await DemandAsync(a, (isNamespaced ? role.As<Role>().Rules : role.As<ClusterRole>().Rules) ?? [], cancellationToken);
        if (isNamespaced || (role.As<ClusterRole>().AggregationRule is null && a.OldObject?.As<ClusterRole>().AggregationRule is null))
            return;
        var held = await rbac.RulesForAsync(a.User, a.Namespace, cancellationToken);
        if (!FullAuthority.All(rule => RuleMatching.Covers(held, rule)))
            throw a.Forbidden("must have cluster-admin privileges to use the aggregationRule");
    }

    private static string Print(PolicyRule rule) =>
        rule.NonResourceURLs is { Count: > 0 } urls
            ? $"{{NonResourceURLs:[{Quoted(urls)}], Verbs:[{Quoted(rule.Verbs)}]}}"
            : $"{{APIGroups:[{Quoted(rule.ApiGroups)}], Resources:[{Quoted(rule.Resources)}]{(rule.ResourceNames is { Count: > 0 } n ? $", ResourceNames:[{Quoted(n)}]" : "")}, Verbs:[{Quoted(rule.Verbs)}]}}";

    private static string Quoted(IReadOnlyList<string>? words) => string.Join(" ", (words ?? []).Select(w => $"\"{w}\""));

    private async ValueTask BindingAsync(AdmissionAttributes a, ApiObject binding, CancellationToken cancellationToken)
    {
        if ((a.Resource.Resource == "rolebindings"
            ? binding.As<RoleBinding>().RoleRef
            : binding.As<ClusterRoleBinding>().RoleRef) is not { } role)
            return;
        if (await MayAsync(a, "bind", role.Kind == "ClusterRole" ? "clusterroles" : "roles", role.Name, cancellationToken)) return;
        var policy = await rbac.PolicyAsync(cancellationToken);
        if (!policy.Knows(role, a.Namespace))
            throw a.Forbidden($"{(role.Kind == "ClusterRole" ? "clusterroles" : "roles")}.{Group} \"{role.Name}\" not found");
        await DemandAsync(a, policy.Resolve(role, a.Namespace), cancellationToken);
    }

    private async ValueTask DemandAsync(AdmissionAttributes a, IReadOnlyList<PolicyRule> wanted, CancellationToken cancellationToken)
    {
        var held = await rbac.RulesForAsync(a.User, a.Namespace, cancellationToken);
        var missing = RuleMatching.Missing(held, wanted);
        if (missing.Count == 0) return;
        throw a.Forbidden(
            $"user \"{a.User.Name}\" (groups=[{Quoted(a.User.Groups)}]) is attempting to grant RBAC permissions not currently held:\n{string.Join("\n", missing.Select(Print).Distinct())}");
    }

    private async ValueTask<bool> MayAsync(AdmissionAttributes a, string verb, string resource, string name,
        CancellationToken cancellationToken)
    {
        var question = new AuthorizationAttributes
        {
            User = a.User,
            Verb = verb,
            IsResourceRequest = true,
            Group = Group,
            Version = "v1",
            Resource = resource,
            Namespace = a.Namespace,
            Name = name,
        };
        return (await authorizer.AuthorizeAsync(question, cancellationToken)).IsAllowed;
    }
}
