using MiniKube.ControlPlane.CloudControllerManager.Controllers.LoadBalancers;
using MiniKube.ControlPlane.CloudControllerManager.Providers;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.CloudControllerManager.Tests.Controllers.LoadBalancers;

public sealed class LoadBalancerPlanTests
{
    private static readonly Service Web = new()
    {
        Metadata = new ObjectMeta { Namespace = "default", Name = "web", Uid = "1" },
        Spec = new ServiceSpec
        {
            Type = "LoadBalancer",
            ExternalTrafficPolicy = "Local",
            HealthCheckNodePort = 31000,
            AllocateLoadBalancerNodePorts = false,
            LoadBalancerSourceRanges = [" 192.0.2.0/24"],
            Ports = [new ServicePort { Name = "tls", Port = 443 }, new ServicePort { Name = "http", Port = 80, NodePort = 30080 }],
        },
    };

    private static Node Node(string name, ObjectMeta? metadata = null, params Taint[] taints) =>
        new() { Metadata = (metadata ?? new ObjectMeta()) with { Name = name }, Spec = new NodeSpec { Taints = taints } };

    [Fact]
    public void AnAddressThatIsWrittenAfterTheCleanupIsRemovedToo()
    {
        var deleted = Web with
        {
            Metadata = Web.Metadata! with { DeletionTimestamp = new Time(DateTimeOffset.UnixEpoch) },
            Status = new() { LoadBalancer = new() { Ingress = [new() { Ip = "192.0.2.8" }] } },
        };
        Assert.True(LoadBalancerPlan.NeedsCleanup(deleted));
        Assert.False(LoadBalancerPlan.NeedsCleanup(deleted with { Spec = Web.Spec! with { LoadBalancerClass = "example.com/other" } }));
    }

    [Fact]
    public void EverythingThatConcernsALoadBalancerIsPassedOn()
    {
        var wanted = LoadBalancerPlan.For(Web, [Node("b"), Node("a")]);
        Assert.Equal([new LoadBalancerPort("http", "TCP", 80, 30080), new LoadBalancerPort("tls", "TCP", 443, 0)], wanted.Ports);
        Assert.Equal(["192.0.2.0/24"], wanted.SourceRanges);
        Assert.True(wanted.OnlyLocalPods);
        Assert.Equal(31000, wanted.HealthCheckNodePort);
        Assert.Equal(["a", "b"], wanted.Nodes.Select(n => n.Name));
    }

    [Fact]
    public void SourceRangesCanComeFromTheAnnotation()
    {
        var annotations = new Dictionary<string, string> { ["service.beta.kubernetes.io/load-balancer-source-ranges"] = "10.0.0.0/8" };
        var service = new Service { Metadata = Web.Metadata! with { Annotations = annotations } };
        Assert.Equal(["10.0.0.0/8"], LoadBalancerPlan.For(service, []).SourceRanges);
    }

    [Fact]
    public void NodesThatLeaveOrAreExcludedGetNoTraffic()
    {
        var excluded = new ObjectMeta
        {
            Labels = new Dictionary<string, string> { ["node.kubernetes.io/exclude-from-external-load-balancers"] = "" },
        };
        Assert.Null(LoadBalancerPlan.Target(Node("a", excluded)));
        var included = new Dictionary<string, string> { ["node.kubernetes.io/exclude-from-external-load-balancers"] = "false" };
        Assert.NotNull(LoadBalancerPlan.Target(Node("a", new ObjectMeta { Labels = included })));
        Assert.Null(LoadBalancerPlan.Target(Node("a", new ObjectMeta { DeletionTimestamp = new Time(DateTimeOffset.UnixEpoch) })));
        Assert.Null(LoadBalancerPlan.Target(Node("a", null, new Taint { Key = "ToBeDeletedByClusterAutoscaler" })));
        Assert.NotNull(LoadBalancerPlan.Target(Node("a", null, new Taint { Key = "node.kubernetes.io/not-ready" })));
    }

    [Fact]
    public void TheFinalizerOfAnotherControllerStaysWhileItsServiceIsInUse()
    {
        var metadata = Web.Metadata! with { Finalizers = ["service.kubernetes.io/load-balancer-cleanup"] };
        var other = Web with { Metadata = metadata, Spec = Web.Spec! with { LoadBalancerClass = "example.com/other" } };
        Assert.False(LoadBalancerPlan.Wants(other) || LoadBalancerPlan.NeedsCleanup(other));
        Assert.True(LoadBalancerPlan.NeedsCleanup(other with { Spec = new ServiceSpec { Type = "ClusterIP" } }));
        var deleted = metadata with { DeletionTimestamp = new Time(DateTimeOffset.UnixEpoch) };
        Assert.True(LoadBalancerPlan.NeedsCleanup(Web with { Metadata = deleted }));
    }

    [Fact]
    public void AChangeOfTheStatusIsNoReasonToAskTheCloud()
    {
        var balanced = Web with { Status = new ServiceStatus { LoadBalancer = new LoadBalancerStatus() } };
        Assert.False(LoadBalancerPlan.IsChanged(Web, balanced));
        Assert.True(LoadBalancerPlan.IsChanged(Web, Web with { Spec = Web.Spec! with { LoadBalancerSourceRanges = [] } }));
        Assert.True(LoadBalancerPlan.IsChanged(Web, Web with { Spec = Web.Spec! with { Type = "ClusterIP" } }));
    }
}
