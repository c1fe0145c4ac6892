using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Authorization;
using MiniKube.ControlPlane.ApiServer.Authorization.Nodes;

namespace MiniKube.ApiServer.Tests.Authorization;

public class NodeAuthorizerTests
{
    private readonly InMemoryObjects _objects = new InMemoryObjects()
        .With("", "persistentvolumeclaims", """{"metadata":{"name":"data","namespace":"default"},"spec":{"volumeName":"pv-1"}}""")
        .With("", "persistentvolumes", """{"metadata":{"name":"pv-1"},"spec":{"claimRef":{"namespace":"default","name":"data"}}}""")
        .With("", "persistentvolumeclaims", """{"metadata":{"name":"greedy","namespace":"default"},"spec":{"volumeName":"pv-2"}}""")
        .With("", "persistentvolumes", """
            {"metadata":{"name":"pv-2"},"spec":{"claimRef":{"namespace":"bank","name":"data"},
             "csi":{"nodePublishSecretRef":{"namespace":"bank","name":"csi"}}}}
            """)
        .With("", "pods", """
            {"metadata":{"name":"q","namespace":"default"},
             "spec":{"nodeName":"n1","volumes":[{"name":"c","persistentVolumeClaim":{"claimName":"greedy"}}]}}
            """)
        .With("", "pods", """
            {"metadata":{"name":"p","namespace":"default"},"spec":{"nodeName":"n1","serviceAccountName":"web","imagePullSecrets":[{"name":"pull"}],
            "containers":[{"name":"a","env":[{"name":"X","valueFrom":{"secretKeyRef":{"name":"env","key":"k"}}}],"envFrom":[{"configMapRef":{"name":"from"}}]}],
            "volumes":[{"name":"v","secret":{"secretName":"vol"}},{"name":"c","persistentVolumeClaim":{"claimName":"data"}},{"name":"p","projected":{"sources":[{"configMap":{"name":"kube-root-ca.crt"}}]}}]}}
            """)
        .With("", "pods",
            """{"metadata":{"name":"mirror","namespace":"default","annotations":{"kubernetes.io/config.mirror":"x"}},"spec":{"nodeName":"n1","containers":[],"volumes":[{"name":"v","secret":{"secretName":"stolen"}}]}}""");

    [Fact]
    public async Task A_request_does_not_decode_the_pods_of_other_namespaces()
    {
        _objects.With("", "pods", """{"metadata":{"name":"p","namespace":"other"},"spec":{"nodeName":"n1","volumes":"undecodable"}}""");

        Assert.True(await MayReadSecretAsync("n1", "default", "vol"));
        Assert.False(await MayReadSecretAsync("n1", "", "vol"));
    }

    [Fact]
    public async Task Only_the_node_that_mounts_a_volume_reads_its_secret()
    {
        _objects.With("", "persistentvolumeclaims", """{"metadata":{"name":"data","namespace":"bank"},"spec":{"volumeName":"pv-2"}}""")
            .With("", "pods", """
                {"metadata":{"name":"p","namespace":"bank"},
                 "spec":{"nodeName":"n2","volumes":[{"name":"c","persistentVolumeClaim":{"claimName":"data"}}]}}
                """);

        Assert.True(await MayReadSecretAsync("n2", "bank", "csi"));
        Assert.False(await MayReadSecretAsync("n2", "default", "csi"));
        Assert.False(await MayReadSecretAsync("n1", "bank", "csi"));
    }

    [Theory]
    [InlineData("n1", "get", "", "secrets", "", "default", "vol", true)]
    [InlineData("n1", "watch", "", "secrets", "", "default", "env", true)]
    [InlineData("n1", "get", "", "secrets", "", "default", "pull", true)]
    [InlineData("n1", "get", "", "configmaps", "", "default", "from", true)]
    [InlineData("n1", "get", "", "configmaps", "", "default", "kube-root-ca.crt", true)]
    [InlineData("n1", "get", "", "persistentvolumes", "", "", "pv-1", true)]
    [InlineData("n1", "create", "", "serviceaccounts", "token", "default", "web", true)]
    [InlineData("n1", "get", "", "serviceaccounts", "", "default", "web", true)]
    [InlineData("n1", "get", "", "pods", "", "default", "p", true)]
    [InlineData("n1", "get", "", "persistentvolumes", "", "", "pv-2", false)]
    [InlineData("n1", "get", "", "secrets", "", "bank", "csi", false)]
    [InlineData("n2", "get", "", "secrets", "", "default", "vol", false)]
    [InlineData("n2", "get", "", "pods", "", "default", "p", false)]
    [InlineData("n1", "get", "", "secrets", "", "default", "stolen", false)]
    [InlineData("n1", "list", "", "secrets", "", "default", "", false)]
    [InlineData("n1", "get", "", "secrets", "", "kube-system", "vol", false)]
    [InlineData("n1", "create", "", "serviceaccounts", "token", "default", "other", false)]
    [InlineData("n1", "get", "", "serviceaccounts", "", "default", "other", false)]
    [InlineData("n1", "update", "coordination.k8s.io", "leases", "", "kube-node-lease", "n1", true)]
    [InlineData("n1", "update", "coordination.k8s.io", "leases", "", "kube-node-lease", "n2", false)]
    [InlineData("n1", "update", "coordination.k8s.io", "leases", "", "default", "n1", false)]
    [InlineData("n1", "get", "", "nodes", "", "", "n1", true)]
    [InlineData("n1", "get", "", "nodes", "", "", "n2", false)]
    [InlineData("n1", "create", "", "events", "", "default", "", true)]
    [InlineData("n1", "patch", "", "pods", "status", "default", "p", true)]
    [InlineData("n2", "patch", "", "pods", "status", "default", "p", false)]
    [InlineData("n1", "patch", "", "nodes", "status", "", "n1", true)]
    [InlineData("n2", "patch", "", "nodes", "status", "", "n1", false)]
    [InlineData("n1", "update", "", "nodes", "", "", "n1", true)]
    [InlineData("n2", "update", "", "nodes", "", "", "n1", false)]
    [InlineData("n2", "update", "", "pods", "status", "default", "p", false)]
    [InlineData("n1", "delete", "", "pods", "", "default", "p", true)]
    [InlineData("n1", "delete", "", "pods", "", "default", "gone", true)]
    [InlineData("n2", "delete", "", "pods", "", "default", "p", false)]
    [InlineData("n1", "delete", "", "nodes", "", "", "n1", false)]
    [InlineData("n1", "list", "apps", "deployments", "", "default", "", false)]
    public async Task A_node_is_kept_to_its_own(string node, string verb, string group, string resource, string sub, string ns,
        string name, bool allowed) =>
            Assert.Equal(allowed, (await Decide(node, verb, group, resource, sub, ns, name)).IsAllowed);

    [Theory]
    [InlineData("spec.nodeName=n1", true)]
    [InlineData("spec.nodeName=n2", false)]
    [InlineData("spec.nodeName!=n1", false)]
    [InlineData(null, false)]
    public async Task Pods_are_watched_by_node_only(string? selector, bool allowed) =>
        Assert.Equal(allowed, (await Decide("n1", "watch", "", "pods", "", "", "", selector)).IsAllowed);

    [Fact]
    public async Task Pods_of_other_nodes_are_not_read()
    {
        _objects.With("", "pods",
            """{"metadata":{"name":"unreadable","namespace":"default"},"spec":{"nodeName":"n2","containers":"none"}}""");
        Assert.True((await Decide("n1", "get", "", "secrets", "", "default", "vol")).IsAllowed);
        _objects.With("", "pods",
            """{"metadata":{"name":"late","namespace":"default"},"spec":{"nodeName":"n3","containers":[],"volumes":[{"name":"v","secret":{"secretName":"vol"}}]}}""");
        Assert.True((await Decide("n3", "get", "", "secrets", "", "default", "vol")).IsAllowed);
    }

    [Fact]
    public async Task A_refusal_says_that_nothing_relates_them() => Assert.Equal(
        "no relationship found between node 'n2' and this object", (await Decide("n2", "get", "", "secrets", "", "default", "vol")).Reason);

    [Fact]
    public async Task Others_are_none_of_its_business()
    {
        var attributes = new AuthorizationAttributes
        {
            User = Requests.User("system:node:n1"),
            Verb = "get",
            IsResourceRequest = true,
            Resource = "services",
        };
        Assert.Equal(AuthorizationVerdict.NoOpinion, (await new NodeAuthorizer(_objects).AuthorizeAsync(attributes, default)).Verdict);
    }

    private async Task<bool> MayReadSecretAsync(string node, string ns, string name) =>
        (await Decide(node, "get", "", "secrets", "", ns, name)).Verdict == AuthorizationVerdict.Allow;

    private async Task<AuthorizationDecision> Decide(string node, string verb, string group, string resource, string sub, string ns,
        string name, string? selector = null) =>
            await new NodeAuthorizer(_objects).AuthorizeAsync(new AuthorizationAttributes
            {
                User = Requests.User($"system:node:{node}", "system:nodes"),
                Verb = verb,
                IsResourceRequest = true,
                Group = group,
                Resource = resource,
                Subresource = sub,
                Namespace = ns,
                Name = name,
                FieldSelector = selector,
            }, default);
}
