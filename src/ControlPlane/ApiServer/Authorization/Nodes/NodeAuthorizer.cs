using MiniKube.ControlPlane.ApiServer.Authorization.Bootstrap;
using MiniKube.ControlPlane.ApiServer.Authorization.Rbac;
using MiniKube.ControlPlane.ApiServer.Identity;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Storage.Cache;
using MiniKube.Machinery.Api.Selectors;
using MiniKube.Machinery.Api.Types.Certificates;
using MiniKube.Machinery.Api.Types.Devices;
using MiniKube.Machinery.Api.Types.Rbac;
using MiniKube.Machinery.Api.Types.Storage;

namespace MiniKube.ControlPlane.ApiServer.Authorization.Nodes;

/// <summary>Restricts a kubelet to its own node: its pods, the secrets, config maps, claims and tokens that they need, and its lease. For
/// everything else the fixed rules of the role <c>system:node</c> apply.</summary>
public sealed class NodeAuthorizer(IObjectReader objects) : IAuthorizer
{
    private static readonly IReadOnlyList<PolicyRule> Rules = NodeRole.Rules;

    public async ValueTask<AuthorizationDecision> AuthorizeAsync(AuthorizationAttributes a, CancellationToken cancellationToken)
    {
        if (await FindLockOutAsync(a.User, cancellationToken) is { } lockOut)
            return AuthorizationDecision.Deny($"the node is locked out by the ConfigMap {lockOut.Namespace}/{lockOut.Name}");
        if (NodeIdentity.NameOf(a.User) is not { } node) return AuthorizationDecision.NoOpinion();
        if (node.Length == 0) return AuthorizationDecision.NoOpinion("unknown node for user");
        if (!a.IsResourceRequest) return ByRules(a);
        return (a.Group, a.Resource) switch
        {
            ("", "secrets") or ("", "configmaps") => await RelatedAsync(a, node, ["get", "list", "watch"], "", cancellationToken),
            ("", "persistentvolumeclaims") when a.Subresource == "status" =>
                await RelatedAsync(a, node, ["update", "patch"], "status", cancellationToken),
            ("", "persistentvolumeclaims") => await RelatedAsync(a, node, ["get"], "", cancellationToken),
            ("", "persistentvolumes") => await RelatedAsync(a, node, ["get"], "", cancellationToken),
            ("", "serviceaccounts") when a.Verb == "get" => await RelatedAsync(a, node, ["get"], "", cancellationToken),
            ("", "serviceaccounts") => await RelatedAsync(a, node, ["create"], "token", cancellationToken),
            ("", "pods") when a.Verb is "get" or "list" or "watch" => await PodsAsync(a, node, cancellationToken),
            // The errors of a write can reveal the object, so a node must not get as far as validation with that of another.
            ("", "pods" or "nodes") when a.Verb is "patch" or "update" or "delete" && await IsOfAnotherAsync(a, node, cancellationToken) =>
                Related(false, node),
            ("", "nodes") when a.Verb is "get" or "list" or "watch" => OwnNode(a, node),
            ("storage.k8s.io", "volumeattachments") => await AttachmentAsync(a, node, cancellationToken),
            ("resource.k8s.io", "resourceclaims") => await RelatedAsync(a, node, ["get"], "", cancellationToken),
            ("resource.k8s.io", "resourceslices") => await SliceAsync(a, node, cancellationToken),
            ("certificates.k8s.io", "podcertificaterequests") => await CertificateRequestAsync(a, node, cancellationToken),
            ("coordination.k8s.io", "leases") =>
                OwnNamed(a, node, "kube-node-lease", "lease", ["get", "create", "update", "patch", "delete"]),
            ("storage.k8s.io", "csinodes") => OwnNamed(a, node, "", "CSINode", ["get", "create", "update", "patch", "delete"]),
            _ => ByRules(a),
        };
    }

    /// <summary>Finds the ConfigMap that locks out a kubelet and the tokens of its pods. It outlasts the Node object.</summary>
    private ValueTask<StoredObject?> FindLockOutAsync(UserInfo user, CancellationToken cancellationToken)
    {
        var node = NodeIdentity.NameOf(user) ?? (user.Extra.GetValueOrDefault(UserInfo.NodeOfToken) is [var name] ? name : null);
        return node is null ? default
            : objects.FindAsync(objects.Resource("", "configmaps"), "kube-system", $"locked-out-{node}", cancellationToken);
    }

    private static AuthorizationDecision ByRules(AuthorizationAttributes a) =>
        Rules.Any(r => RuleMatching.Allows(r, a)) ? AuthorizationDecision.Allow() : AuthorizationDecision.NoOpinion();

    private async ValueTask<bool> IsOfAnotherAsync(AuthorizationAttributes a, string node, CancellationToken cancellationToken)
    {
        if (a.Resource == "nodes") return a.Name != node;
        var pods = objects.Resource("", "pods");
        return await objects.FindAsync(pods, a.Namespace, a.Name, cancellationToken) is { } pod
            && !new ObjectFilter(pods, "", Selector.Everything, FieldSelector.Equal("spec.nodeName", node)).Matches(pod);
    }

    private static AuthorizationDecision OwnNode(AuthorizationAttributes a, string node)
    {
        if (a.Subresource.Length > 0) return AuthorizationDecision.NoOpinion("nodes may not read subresources of nodes");
        var named = a.Verb == "get" ? a.Name : FieldSelector.RequiredValue(a.FieldSelector, "metadata.name") ?? a.Name;
        return named == node
            ? AuthorizationDecision.Allow()
            : AuthorizationDecision.NoOpinion($"node '{node}' cannot read '{named}', only its own Node object");
    }

    private static AuthorizationDecision OwnNamed(AuthorizationAttributes a, string node, string ns, string what, string[] verbs)
    {
        if (!verbs.Contains(a.Verb) || a.Subresource.Length > 0)
            return AuthorizationDecision.NoOpinion(
                $"can only get, create, update, patch, or delete a {(what == "lease" ? "node lease" : what)}");
        if (a.Namespace != ns) return AuthorizationDecision.NoOpinion($"can only access leases in the \"{ns}\" system namespace");
        // The name of an object to be created is only in its body; admission looks at it there.
        return a.Verb == "create" || a.Name == node
            ? AuthorizationDecision.Allow()
            : AuthorizationDecision.NoOpinion($"can only access {what} with the same name as the requesting node");
    }

    private async ValueTask<AuthorizationDecision> PodsAsync(AuthorizationAttributes a, string node, CancellationToken cancellationToken)
    {
        if (a.Subresource.Length > 0) return AuthorizationDecision.NoOpinion("nodes may not read subresources of pods");
        if (a.Verb != "get" && FieldSelector.RequiredValue(a.FieldSelector, "spec.nodeName") == node) return AuthorizationDecision.Allow();
        return a.Name.Length > 0
            ? await RelatedAsync(a, node, ["get", "list", "watch"], "", cancellationToken)
            : AuthorizationDecision.NoOpinion($"can only list/watch pods with spec.nodeName field selector of '{node}'");
    }

    private async ValueTask<AuthorizationDecision> RelatedAsync(AuthorizationAttributes a, string node, string[] verbs, string subresource,
        CancellationToken cancellationToken)
    {
        if (!verbs.Contains(a.Verb) || a.Subresource != subresource)
            return AuthorizationDecision.NoOpinion($"can only {string.Join(", ", verbs)} individual resources of this type");
        var name = a.Name.Length > 0 ? a.Name : FieldSelector.RequiredValue(a.FieldSelector, "metadata.name") ?? "";
        if (name.Length == 0) return AuthorizationDecision.NoOpinion("No Object name found");
        return Related((await GraphAsync(node, cancellationToken)).Reaches(a.Resource, a.Namespace, name), node);
    }

    private async ValueTask<AuthorizationDecision> AttachmentAsync(AuthorizationAttributes a, string node,
        CancellationToken cancellationToken)
    {
        if (a.Verb != "get" || a.Subresource.Length > 0)
            return AuthorizationDecision.NoOpinion("can only get individual resources of this type");
        var found = await objects.FindAsync(objects.Resource("storage.k8s.io", "volumeattachments"), "", a.Name, cancellationToken);
        return Related(found?.As<VolumeAttachment>().Spec?.NodeName == node, node);
    }

    private async ValueTask<AuthorizationDecision> SliceAsync(AuthorizationAttributes a, string node, CancellationToken cancellationToken)
    {
        if (a.Subresource.Length > 0) return AuthorizationDecision.NoOpinion("cannot authorize ResourceSlice subresources");
        switch (a.Verb)
        {
            case "create": return AuthorizationDecision.Allow(); // admission checks the node in the body
            case "list" or "watch" or "deletecollection":
                return FieldSelector.RequiredValue(a.FieldSelector, "spec.nodeName") == node
                    ? AuthorizationDecision.Allow()
                    : AuthorizationDecision.NoOpinion("can only list/watch/deletecollection resourceslices with nodeName field selector");
            case "get" or "update" or "patch" or "delete":
                // The node may have created the slice a moment ago.
                var slices = await objects.FreshSnapshotAsync(objects.Resource(a.Group, a.Resource), cancellationToken);
                return Related(slices.Find("", a.Name)?.As<ResourceSlice>().Spec?.NodeName == node, node);
            default: return AuthorizationDecision.NoOpinion();
        }
    }

    private async ValueTask<AuthorizationDecision> CertificateRequestAsync(AuthorizationAttributes a, string node,
        CancellationToken cancellationToken)
    {
        if (a.Subresource.Length > 0)
            return AuthorizationDecision.NoOpinion("nodes may not access the status subresource of PodCertificateRequests");
        switch (a.Verb)
        {
            case "create": return AuthorizationDecision.Allow();
            case "get":
                var requests = await objects.FreshSnapshotAsync(objects.Resource(a.Group, a.Resource), cancellationToken);
                return Related(requests.Find(a.Namespace, a.Name)?.As<PodCertificateRequest>().Spec?.NodeName == node, node);
            case "list" or "watch":
                return FieldSelector.RequiredValue(a.FieldSelector, "spec.nodeName") == node
                    ? AuthorizationDecision.Allow()
                    : AuthorizationDecision.NoOpinion("can only list/watch podcertificaterequests with nodeName field selector");
            default: return AuthorizationDecision.NoOpinion($"nodes may not {a.Verb} podcertificaterequests");
        }
    }

    private static AuthorizationDecision Related(bool related, string node) =>
        related
            ? AuthorizationDecision.Allow()
            : AuthorizationDecision.NoOpinion($"no relationship found between node '{node}' and this object");

    /// <summary>For pods of other nodes only the node name is read, so that their number hardly matters.</summary>
    private async ValueTask<NodeGraph> GraphAsync(string node, CancellationToken cancellationToken)
    {
        var pods = await objects.SnapshotAsync(objects.Resource("", "pods"), cancellationToken);
        var claims = await objects.SnapshotAsync(objects.Resource("", "persistentvolumeclaims"), cancellationToken);
        var volumes = await objects.SnapshotAsync(objects.Resource("", "persistentvolumes"), cancellationToken);
        var own = FieldSelector.Equal("spec.nodeName", node);
        return new(ns => new ObjectFilter(objects.Resource("", "pods"), ns, Selector.Everything, own).Select(pods.Items), claims, volumes);
    }
}
