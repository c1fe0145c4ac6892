using MiniKube.Cli.Mk.Drills.Load;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Cluster.Manifests;

namespace MiniKube.Cli.Mk.Mysteries;

/// <summary>Variations of the web server of the drills.</summary>
internal static class Workloads
{
    /// <summary>The end of a script that starts the server.</summary>
    public const string Serve = "exec httpd -f -p 8080 -h /www";

    public static T Parse<T>(string yaml) => ApiJson.FromDocument<T>(ManifestDocuments.Read(yaml, _ => { }).Single());

    public static Deployment Web(string name, int replicas, string? script = null) =>
        Parse<Deployment>(new App(name) { Replicas = replicas, Script = script }.Deployment).WithPod(p => p with { Tolerations = null });

    public static PodSpec PodOf(Deployment deployment) => deployment.Spec!.Template!.Spec!;

    public static Container ContainerOf(Deployment deployment) => PodOf(deployment).Containers![0];

    public static long MilliCpu(PodSpec? spec) =>
        PodResources.Requests(new Pod { Spec = spec }).GetValueOrDefault("cpu", Quantity.Zero).MilliValue;

    public static Deployment WithPod(this Deployment deployment, Func<PodSpec, PodSpec> change) =>
        deployment with { Spec = deployment.Spec! with { Template = deployment.Spec.Template! with { Spec = change(PodOf(deployment)) } } };

    public static Deployment WithContainer(this Deployment deployment, Func<Container, Container> change) =>
        deployment.WithPod(p => p with { Containers = [change(p.Containers![0])] });

    public static Deployment WithCpu(this Deployment deployment, long milli) => deployment.WithContainer(c => c with
    {
        Resources = new() { Requests = new Dictionary<string, Quantity>(c.Resources!.Requests!) { ["cpu"] = Quantity.FromMilli(milli) } },
    });

    public static Deployment On(this Deployment deployment, string node) =>
        deployment.WithPod(p => p with { NodeSelector = new Dictionary<string, string> { ["kubernetes.io/hostname"] = node } });

    /// <summary>Compares what no repair may change: the number of pods, what they run, and where.</summary>
    /// <returns>One of <see cref="Reasons"/>, or null.</returns>
    public static string? Compare(Deployment planned, Deployment? found)
    {
        if (found is null || found.IsBeingDeleted || found.Spec!.Replicas < planned.Spec!.Replicas) return Reasons.Removed;
        var (before, now) = (ContainerOf(planned), ContainerOf(found));
        var isMoved = PodOf(planned).NodeSelector?.Any(l => PodOf(found).NodeSelector?.GetValueOrDefault(l.Key) != l.Value) == true;
        return Reasons.Unless((before.Command ?? []).SequenceEqual(now.Command ?? []) && !isMoved, Reasons.Removed)
            ?? Reasons.Unless(now.ReadinessProbe is not null && MilliCpu(PodOf(found)) > 0, Reasons.Weakened)
            ?? Reasons.Unless(string.IsNullOrEmpty(PodOf(found).NodeName), Reasons.Cause);
    }

    /// <summary>Where room is short, a rolling update would wait forever for that of another pod.</summary>
    public static Deployment WithoutSurge(this Deployment deployment) =>
        deployment with { Spec = deployment.Spec! with { Strategy = new() { Type = "Recreate" } } };
}
