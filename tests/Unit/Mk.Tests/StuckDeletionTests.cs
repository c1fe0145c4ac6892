using MiniKube.Cli.Mk.Doctor;
using MiniKube.Cli.Mk.Kinds;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Mk.Tests;

/// <summary>What <c>mk doctor</c> says about pods and namespaces that stay Terminating.</summary>
public sealed class StuckDeletionTests
{
    private static readonly DateTimeOffset Now = new(2026, 5, 1, 12, 0, 0, TimeSpan.Zero);

    private static readonly ApiFacts Cluster = new()
    {
        Nodes = [NodeOf("up", "True"), NodeOf("down", "Unknown")],
        FailedKills = [new() { InvolvedObject = new() { Uid = "uid" }, Message = "error killing pod: no status file" }],
    };

    [Theory]
    [InlineData("up", 30, "The kubelet of up has not ended them: error killing pod: no status file", "mk logs kubelet-up")]
    [InlineData("down", 30, "Their node down is not ready", "kubectl delete pod web -n shop --force")]
    [InlineData("gone", 30, "Their node gone does not exist", "kubectl delete pod web -n shop --force")]
    [InlineData("up", 0, "These finalizers have not been removed: example.com/backup", "kubectl patch pod web -n shop")]
    public void A_stuck_pod_is_named_with_its_cause(string node, long grace, string why, string fix)
    {
        var finding = Assert.Single(Find(Cluster with { Pods = [PodOf(node, minutesOverdue: 2, grace)] }));
        Assert.Equal("pods are stuck in Terminating: shop/web", finding.Title);
        Assert.StartsWith(why, finding.Why, StringComparison.Ordinal);
        Assert.Contains(fix, finding.Fix, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("NamespaceDeletionDiscoveryFailure", "kubernetes", "the message", "kubectl get apiservices")]
    [InlineData("NamespaceFinalizersRemaining", "kubernetes", "the message", "kubectl patch RESOURCE NAME -n shop")]
    [InlineData("NamespaceDeletionContentFailure", "kubernetes", "the message", "kubectl describe namespace shop")]
    [InlineData(null, "kubernetes", "The namespace controller", "mk status")]
    [InlineData(null, "example.com/dns", "example.com/dns", "/api/v1/namespaces/shop/finalize")]
    [InlineData(null, null, "example.com/backup", "kubectl patch namespace shop")]
    public void A_stuck_namespace_is_named_with_its_cause(string? condition, string? finalizer, string why, string fix)
    {
        var finding = Assert.Single(Find(Cluster with { Namespaces = [NamespaceOf(condition, finalizer)] }));
        Assert.Equal("the namespace shop is stuck in Terminating", finding.Title);
        Assert.Contains(why, finding.Why, StringComparison.Ordinal);
        Assert.Contains(fix, finding.Fix, StringComparison.Ordinal);
    }

    [Fact]
    public void A_namespace_is_stuck_only_when_the_grace_period_of_its_pod_has_passed()
    {
        var api = Cluster with { Namespaces = [NamespaceOf("NamespaceContentRemaining", "kubernetes")] };
        Assert.Empty(Find(api with { Pods = [PodOf("up", minutesOverdue: -10, grace: 3600)] }));
        Assert.Equal("It waits for its pod web.", Find(api with { Pods = [PodOf("up", minutesOverdue: 2, grace: 30)] })[^1].Why);
    }

    private static List<Finding> Find(ApiFacts api) => [.. Examination.Checks
        .Where(check => check.Alert.EndsWith("Terminating", StringComparison.Ordinal))
        .SelectMany(check => check.Find(new Facts { Kinds = MkKinds.Table, Now = Now, Api = api }))];

    private static Node NodeOf(string name, string ready) =>
        new() { Metadata = new() { Name = name }, Status = new() { Conditions = [new() { Type = "Ready", Status = ready }] } };

    private static ObjectMeta Deleted(string name, int minutesAgo) =>
        new() { Name = name, Uid = "uid", DeletionTimestamp = new Time(Now.AddMinutes(-minutesAgo)), Finalizers = ["example.com/backup"] };

    private static Pod PodOf(string node, int minutesOverdue, long grace) => new()
    {
        Metadata = Deleted("web", minutesOverdue) with { Namespace = "shop", DeletionGracePeriodSeconds = grace },
        Spec = new() { NodeName = node },
    };

    private static Namespace NamespaceOf(string? condition, string? finalizer) => new()
    {
        Metadata = Deleted("shop", minutesAgo: 5),
        Spec = new() { Finalizers = finalizer is null ? null : [finalizer] },
        Status = new() { Conditions = condition is null ? null : [new() { Type = condition, Status = "True", Message = "the message" }] },
    };
}
