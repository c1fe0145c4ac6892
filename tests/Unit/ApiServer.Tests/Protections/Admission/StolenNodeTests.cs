using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Admission;
using MiniKube.ControlPlane.ApiServer.Admission.Nodes;
using MiniKube.ControlPlane.ApiServer.Authorization;
using MiniKube.ControlPlane.ApiServer.Authorization.Nodes;
using MiniKube.ControlPlane.ApiServer.Identity;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Protections.Admission;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Errors;
using static MiniKube.ApiServer.Tests.Fakes.Requests;

namespace MiniKube.ApiServer.Tests.Protections.Admission;

/// <summary>Restrictions on nodes that Kubernetes does not have.</summary>
public sealed class StolenNodeTests
{
    private readonly StolenNodes _restriction = new(new NodeRestriction(new FixedAuthorizer(AuthorizationDecision.NoOpinion())));

    private readonly InMemoryObjects _objects = new InMemoryObjects()
        .With("", "namespaces", """{"metadata":{"name":"default"}}""")
        .With("", "namespaces", """{"metadata":{"name":"kube-system"}}""")
        .With("", "namespaces", """{"metadata":{"name":"shop"}}""")
        .With("", "namespaces", """{"metadata":{"name":"open","labels":{"mk.dev/mirror-pods":"true"}}}""")
        .With("", "nodes", """{"metadata":{"name":"n1"},"spec":{"podCIDRs":["10.0.1.0/24"]}}""")
        .With("", "nodes", """{"metadata":{"name":"exempt","labels":{"node-restriction.kubernetes.io/any-pod-address":"true"}}}""")
        .With("", "nodes", """
            {"metadata":{"name":"n2"},"spec":{"podCIDRs":["10.0.2.0/24","fd00:2::/64"]},
             "status":{"addresses":[{"type":"InternalIP","address":"192.168.0.2"},{"type":"InternalIP","address":"10.0.1.5"}]}}
            """);

    [Theory]
    [InlineData("kube-system", "etcd-n1", "component=etcd,tier=control-plane", null)]
    [InlineData("kube-system", "kube-vip-n1", "", null)]
    [InlineData("open", "web-n1", "k8s-app=kube-dns", null)]
    [InlineData("default", "web-n1", "", null)]
    [InlineData("default", "web-n1", "app=web", "can have labels")]
    [InlineData("default", "web-n1", "tier=web", "can have labels")]
    [InlineData("shop", "web-n1", "", "must be in default")]
    [InlineData("kube-system", "web-n1", "k8s-app=kube-dns", "can have labels")]
    [InlineData("kube-system", "web-n1", "k8s-app=metrics-server", "can have labels")]
    [InlineData("kube-system", "web-n1", "tier=web,app.kubernetes.io/name=ingress", "can have labels")]
    [InlineData("open", "db-0", "app=db", "must end with")]
    public Task Mirror_pods_cannot_pose_as_other_pods(string ns, string name, string labels, string? refusal)
    {
        ManifestPolicies.AddTo(_objects, "nodes.yaml");
        var pod = $$"""
            {"apiVersion":"v1","kind":"Pod","metadata":{"name":"{{name}}","labels":{{Labels(labels)}} },"spec":{"nodeName":"n1"} }
            """;
        return CheckAsync(ManifestPolicies.Plugin(_objects), Write(_objects, "pods", pod, ns: ns, user: Kubelet("n1")), refusal);
    }

    [Theory]
    [InlineData("", "pool=secure", false)]
    [InlineData("pool=public", "pool=secure", false)]
    [InlineData("untrusted=true", "", false)]
    [InlineData("", "node.kubernetes.io/instance-type=large", false)]
    [InlineData("", "topology.pool=secure", false)]
    [InlineData("topology.kubernetes.io/zone=a", "topology.kubernetes.io/zone=b", false)]
    [InlineData("topology.kubernetes.io/zone=a", "", false)]
    [InlineData("pool=public", "pool=public,topology.hostpath.csi/node=n1", true)]
    [InlineData("kubernetes.io/arch=amd64", "kubernetes.io/arch=arm64,kubernetes.io/os=linux,kubernetes.io/hostname=n1", true)]
    [InlineData("", "", true)]
    public async Task A_node_chooses_its_labels_only_when_it_registers(string before, string after, bool isAllowed)
    {
        ManifestPolicies.AddTo(_objects, "nodes.yaml");
        var (old, now) = (Node(Labels(before)), Node(Labels(after)));
        var refusal = isAllowed ? null : "cannot change its labels";
        Assert.Equal(isAllowed ? null : true, (await WriteNodeAsync(now, old, Kubelet("n1"), refusal))?.IsForbidden);
        await WriteNodeAsync(now, old, Kubelet("n1"), refusal, subresource: "status");
        await WriteNodeAsync(now, null, Kubelet("n1"), null);
        await WriteNodeAsync(now, old, User("admin"), null);
    }

    /// <summary>The cloud controller manager would delete it, and then it could register with other labels.</summary>
    [Fact]
    public async Task A_node_cannot_claim_to_be_a_machine_that_is_gone()
    {
        ManifestPolicies.AddTo(_objects, "nodes.yaml");
        var gone = Node("{}", """{"providerID":"aws:///zone/gone"}""");
        await WriteNodeAsync(gone, Node("{}"), Kubelet("n1"), "cannot set its providerID");
        await WriteNodeAsync(gone, gone, Kubelet("n1"), null);
        await WriteNodeAsync(gone, null, Kubelet("n1"), "cannot set its providerID");
        await WriteNodeAsync(Node("{}"), null, Kubelet("n1"), null);
        await WriteNodeAsync(gone, null, User("admin"), null);
    }

    /// <summary>It could take the name of an administrator's field manager, whose next apply would then remove the taints, or
    /// fill another's object with field managers.</summary>
    [Theory]
    [InlineData("nodes", "", "server-side apply")]
    [InlineData("nodes", "status", null)]
    [InlineData("pods", "status", "server-side apply")]
    [InlineData("persistentvolumeclaims", "status", "server-side apply")]
    [InlineData("persistentvolumeclaims", "status", "server-side apply", NodeIdentity.LocalProvisioner)]
    public Task A_node_can_only_apply_its_status(string resource, string subresource, string? refusal, string? user = null)
    {
        var usual = Context(_objects, "", resource);
        var apply = new RequestContext
        {
            User = user is null ? Kubelet("n1") : User(user),
            Verb = "patch",
            IsApply = true,
            Resource = usual.Resource,
            Subresource = subresource,
            Name = "n1",
            Time = usual.Time,
            Objects = usual.Objects,
            Writer = usual.Writer,
            Services = usual.Services,
        };
        var node = new ApiObject(Json(Node("{}")));
        return CheckAsync(_restriction, new() { Context = apply, Operation = AdmissionOperation.Update, Object = node, OldObject = node },
            refusal);
    }

    [Theory]
    [InlineData(0, 2000, null)]
    [InlineData(0, 9000, "larger than 8192 bytes")]
    [InlineData(9000, 9000, null)]
    public Task A_node_cannot_fill_the_status_of_a_claim(int before, int after, string? refusal)
    {
        static string Claim(int length) => $$"""
            {"metadata":{"name":"c"},"status":{"conditions":[{"type":"a","status":"True","message":"{{new string('x', length)}}"}]} }
            """;
        return UpdateAsync("n1", "persistentvolumeclaims", Claim(after), Claim(before), refusal);
    }

    [Theory]
    [InlineData("n1", "10.0.1.5", "false", true)] // although n2 claims it
    [InlineData("n1", "172.16.0.1", "false", true)]
    [InlineData("n1", "10.0.2.5", "false", false)]
    [InlineData("n1", "10.0.2.5", "true", false)]
    [InlineData("n1", "::ffff:10.0.2.5", "false", false)]
    [InlineData("n1", "fd00:2::5", "false", false)]
    [InlineData("n1", "192.168.0.2", "false", false)]
    [InlineData("n1", "192.168.0.2", "true", true)]
    [InlineData("exempt", "10.0.2.5", "false", true)]
    public Task Pods_cannot_have_the_addresses_of_other_nodes(string node, string ip, string hostNetwork, bool isAllowed)
    {
        string Pod(string ips) => $$"""
            {"metadata":{"name":"p"},"spec":{"nodeName":"{{node}}","hostNetwork":{{hostNetwork}} },"status":{"podIPs":[{{ips}}]} }
            """;
        return UpdateAsync(node, "pods", Pod($$"""{"ip":"{{ip}}"}"""), Pod(""), isAllowed ? null : "belongs to another node");
    }

    [Theory]
    [InlineData("pods", """ "finalizers":["a/b"] """, "cannot add finalizers")]
    [InlineData("nodes", """ "finalizers":["a/b"] """, "cannot add finalizers")]
    public async Task Finalizers_can_be_kept_but_not_added(string resource, string metadata, string refusal)
    {
        var changed = $$"""{"metadata":{"name":"n1",{{metadata}} },"spec":{"nodeName":"n1"} }""";
        await UpdateAsync("n1", resource, changed, """{"metadata":{"name":"n1"},"spec":{"nodeName":"n1"}}""", refusal);
        await UpdateAsync("n1", resource, changed, changed, null);
    }

    [Theory]
    [InlineData("nodes", """ "conditions":[{"type":"Ready","status":"True"},{"type":"Ready","status":"True"}] """)]
    [InlineData("pods", """ "conditions":[{"type":"Ready","status":"False"},{"type":"Ready","status":"True"}] """)]
    [InlineData("pods", """ "containerStatuses":[{"name":"a"},{"name":"a"}] """)]
    [InlineData("pods", """ "containerStatuses":[{"name":"a"}],"initContainerStatuses":[{"name":"a"}] """)]
    [InlineData("persistentvolumeclaims", """ "conditions":[{"type":"Resizing","status":"True"},{"type":"Resizing","status":"True"}] """)]
    public async Task Repeated_keys_in_a_status_can_be_kept_but_not_added(string resource, string repeated)
    {
        static string With(string status) => $$"""{"metadata":{"name":"n1"},"spec":{"nodeName":"n1"},"status":{ {{status}} } }""";
        await UpdateAsync("n1", resource, With(repeated), With(""), "more than once");
        await UpdateAsync("n1", resource, With(repeated), With(repeated), null);
    }

    [Fact]
    public Task A_node_cannot_register_with_a_repeated_condition()
    {
        const string Repeated = """{"metadata":{"name":"n1"},"status":{"conditions":[{"type":"Ready"},{"type":"Ready"}]}}""";
        return CheckAsync(_restriction, Write(_objects, "nodes", Repeated, ns: "", name: "n1", user: Kubelet("n1")), "more than once");
    }

    [Theory]
    [InlineData("list", "", "services")]
    [InlineData("create", "", "nodes")]
    [InlineData("create", "certificates.k8s.io", "certificatesigningrequests")]
    public async Task A_node_can_be_locked_out_with_the_tokens_of_its_pods(string verb, string group, string resource)
    {
        _objects.With("", "configmaps", """{"metadata":{"namespace":"kube-system","name":"locked-out-gone"}}""");
        var pod = new UserInfo { Name = "a", Extra = new Dictionary<string, IReadOnlyList<string>> { [UserInfo.NodeOfToken] = ["gone"] } };
        async Task<AuthorizationVerdict> VerdictAsync(UserInfo user) => (await new NodeAuthorizer(_objects).AuthorizeAsync(
            new() { User = user, Verb = verb, Group = group, Resource = resource, IsResourceRequest = true }, default)).Verdict;

        Assert.Equal(AuthorizationVerdict.Deny, await VerdictAsync(Kubelet("gone")));
        Assert.Equal(AuthorizationVerdict.Deny, await VerdictAsync(pod));
        Assert.Equal(AuthorizationVerdict.Allow, await VerdictAsync(Kubelet("n1")));
    }

    private static UserInfo Kubelet(string node) => User($"system:node:{node}", "system:nodes");

    private static string Labels(string pairs) => "{" + string.Join(',', pairs.Split(',', StringSplitOptions.RemoveEmptyEntries)
        .Select(pair => $"\"{pair.Replace("=", "\":\"", StringComparison.Ordinal)}\"")) + "}";

    private static string Node(string labels, string spec = "{}") =>
        $$"""{"apiVersion":"v1","kind":"Node","metadata":{"name":"n1","labels":{{labels}} },"spec":{{spec}} }""";

    private Task<StatusException?> WriteNodeAsync(string now, string? old, UserInfo user, string? refusal, string subresource = "") =>
        CheckAsync(ManifestPolicies.Plugin(_objects), Write(_objects, "nodes", now, old: old, ns: "", name: "n1", user: user,
            subresource: subresource, operation: old is null ? AdmissionOperation.Create : AdmissionOperation.Update), refusal);

    private Task<StatusException?> UpdateAsync(string node, string resource, string now, string old, string? refusal) => CheckAsync(
        _restriction, Write(_objects, resource, now, old: old, user: Kubelet(node), subresource: "status",
            operation: AdmissionOperation.Update), refusal);

    private static async Task<StatusException?> CheckAsync(IValidatingAdmission plugin, AdmissionAttributes write, string? refusal)
    {
        var error = await Record.ExceptionAsync(() => plugin.ValidateAsync(write, default).AsTask());
        if (refusal is null) Assert.Null(error);
        else Assert.Contains(refusal, Assert.IsType<StatusException>(error).Message, StringComparison.Ordinal);
        return error as StatusException;
    }
}
