using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Cluster.Joining;
using MiniKube.Machinery.Cluster.Model;

namespace MiniKube.Machinery.Cluster.Addons;

/// <summary>The add-ons of a cluster of machines, which starts with one node and must survive the loss of any.</summary>
internal static class MachineAddons
{
    /// <summary>Each machine builds the image from its own files, so only a fixed name can be the same on all. Pods get the programs of
    /// an upgrade when they are next started.</summary>
    public const string Image = "docker.io/library/mk-addons:machine";

    public const string ControlPlaneLabel = "node-role.kubernetes.io/control-plane";

    /// <summary>How long the pod of an add-on stays on a node that is not ready. Kubernetes' default is five minutes.</summary>
    private const int TolerationSeconds = 60;

    private static readonly string[] FailureTaints = ["node.kubernetes.io/not-ready", "node.kubernetes.io/unreachable"];

    /// <summary>A link to the machine's .NET runtime or to the folder of its native executable, at a path that all machines have.</summary>
    public static string RuntimeLink(ClusterPaths paths) => Path.Combine(paths.Root, "dotnet");

    /// <param name="settings">The cluster's, if they are to count in place of this machine's copy, which may be older.</param>
    public static AddonInstaller Installer(LocalCluster cluster, KubeClient client, ClusterSettings? settings, Progress progress,
        TimeProvider time)
    {
        var spec = settings?.ApplyTo(cluster.Spec) ?? cluster.Spec;
        var image = new ProgramImage(Image, RuntimeLink(cluster.Paths), []);
        return new AddonInstaller(client, image, cluster.Paths.Volumes, time)
        {
            ClusterDns = cluster.Spec.ClusterDns,
            HasLoadBalancers = spec.Machine!.LoadBalancerPool.Count > 0 && !spec.IsDisabled(OptionalParts.LoadBalancer),
            TimeLimit = cluster.Timeout,
            Names = ["machines", .. AddonManifest.Names],
            Disabled = spec.Disabled ?? [],
            MultiTenant = spec.MultiTenant,
            LoadBalancerPool = spec.Machine.LoadBalancerPool,
            Notify = progress.WarnOnce,
            Adapt = objects => objects.Select(Adapt),
        };
    }

    public static JsonObject Adapt(JsonObject item) =>
        ((string?)item["kind"], (string?)item["metadata"]!["labels"]?["k8s-app"] == "kube-dns") switch
        {
            ("Deployment", true) => ApiJson.ToDocument(OnControlPlane(ApiJson.FromDocument<Deployment>(item))),
            ("Deployment", false) => ApiJson.ToDocument(LeavingFailedNodesEarly(ApiJson.FromDocument<Deployment>(item))),
            ("Service", true) => ApiJson.ToDocument(PreferringOwnNode(ApiJson.FromDocument<Service>(item))),
            _ => item,
        };

    private static Service PreferringOwnNode(Service service) =>
        service with { Spec = service.Spec! with { TrafficDistribution = "PreferSameNode" } };

    /// <summary>All replicas of a Deployment would stay on the first machine. A DaemonSet follows the control plane as it grows.</summary>
    private static DaemonSet OnControlPlane(Deployment deployment)
    {
        var template = deployment.Spec!.Template!;
        var pod = template.Spec! with
        {
            TopologySpreadConstraints = null,
            NodeSelector = new Dictionary<string, string> { [ControlPlaneLabel] = "" },
        };
        return new DaemonSet
        {
            ApiVersion = deployment.ApiVersion,
            Kind = "DaemonSet",
            Metadata = deployment.Metadata,
            Spec = new DaemonSetSpec { Selector = deployment.Spec.Selector, Template = template with { Spec = pod } },
        };
    }

    private static Deployment LeavingFailedNodesEarly(Deployment deployment)
    {
        var template = deployment.Spec!.Template!;
        var own = template.Spec!.Tolerations ?? [];
        var added = FailureTaints.Where(key => own.All(t => t.Key != key))
            .Select(key => new Toleration { Key = key, Operator = "Exists", Effect = "NoExecute", TolerationSeconds = TolerationSeconds });
        var pod = template.Spec with { Tolerations = [.. own, .. added] };
        return deployment with { Spec = deployment.Spec with { Template = template with { Spec = pod } } };
    }
}
