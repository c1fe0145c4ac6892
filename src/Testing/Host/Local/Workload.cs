using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ControllerManager.Controllers.Deployments;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Selectors;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Testing.Host.Local;

/// <summary>A kind of object whose pods a local program can replace.</summary>
/// <param name="Controllers">Those that have to run for it to get pods.</param>
internal sealed record WorkloadKind(string Group, string Name, string ShortName, IReadOnlyList<string> Controllers)
{
    public static readonly WorkloadKind Deployment =
        new("apps", "deployment", "deploy", ["deployment-controller", "replicaset-controller"]);

    public static readonly WorkloadKind StatefulSet = new("apps", "statefulset", "sts", ["statefulset-controller"]);
    public static readonly WorkloadKind DaemonSet = new("apps", "daemonset", "ds", ["daemonset-controller"]);
    public static readonly WorkloadKind Pod = new("", "pod", "po", []);

    public static IReadOnlyList<WorkloadKind> All { get; } = [Deployment, StatefulSet, DaemonSet, Pod];

    public string Plural => $"{Name}s";

    /// <summary>Accepts the spellings of kubectl, such as <c>deploy</c> and <c>deployments.apps</c>.</summary>
    public bool IsCalled(string text) => text.ToLowerInvariant().Split('.') is var parts
        && (parts.Length == 1 || parts[^1] == Group) && (parts[0] == Name || parts[0] == Plural || parts[0] == ShortName);

    public Workload Read(StoredObject stored)
    {
        if (this == Deployment && stored.As<Deployment>() is { Spec: { Template: { } template } d } deployment)
        {
            var hash = TemplateFingerprint.Hash(template, deployment.Status?.CollisionCount);
            return Of(template, d.Selector, d.Replicas) with { Revision = (TemplateFingerprint.HashLabel, hash) };
        }

        if (this == StatefulSet && stored.As<StatefulSet>() is { Spec: { } s } stateful)
        {
            var observed = stateful.Status?.ObservedGeneration == stateful.Metadata?.Generation ? stateful.Status : null;
            return Of(s.Template, s.Selector, s.Replicas) with { Revision = ("controller-revision-hash", observed?.UpdateRevision) };
        }

        if (this == DaemonSet && stored.As<DaemonSet>() is { Spec: { } set } daemons)
        {
            var generation = daemons.Metadata?.Annotations?.GetValueOrDefault("deprecated.daemonset.template.generation");
            return Of(set.Template, set.Selector, replicas: null) with { Revision = ("pod-template-generation", generation) };
        }

        return new(this, stored.Name, stored.As<Pod>(), Selector: null, WantsPods: true);

        Workload Of(PodTemplateSpec? pods, LabelSelector? selector, int? replicas)
        {
            var metadata = (pods?.Metadata ?? new()) with { Namespace = stored.Namespace, Name = $"{stored.Name}-0", Uid = stored.Uid };
            return new(this, stored.Name, new Pod { Metadata = metadata, Spec = pods?.Spec }, Selector.From(selector), replicas != 0);
        }
    }
}

/// <param name="Template">The pod that stands for the workload while the cluster has none of its pods.</param>
/// <param name="Selector">Null if the workload is a single pod.</param>
internal sealed record Workload(WorkloadKind Kind, string Name, Pod Template, Selector? Selector, bool WantsPods)
{
    /// <summary>The label of the pods that have the current template. Its value is null until the controller has seen that template.
    /// </summary>
    public (string Label, string? Value)? Revision { get; init; }

    public string Namespace => Template.Namespace;

    public IReadOnlyList<Container> Containers => Template.Spec?.Containers ?? [];

    /// <summary>The arguments with which <c>mk local</c> chooses it.</summary>
    public string Arguments => $"{this} -n {Namespace}";

    /// <summary>Selectors may overlap, but the name of a pod's controller is that of the workload, or has its hash appended.</summary>
    public bool Owns(Pod pod) => pod.Namespace == Namespace && (Selector is null
        ? pod.Name == Name
        : Selector.Matches(pod.Labels) && pod.ControllerRef?.Name
            == (Kind == WorkloadKind.Deployment ? $"{Name}-{pod.Labels.GetValueOrDefault("pod-template-hash")}" : Name));

    public bool IsCurrent(Pod pod) => Revision is not var (label, value) || pod.Labels.GetValueOrDefault(label) == value;

    public override string ToString() => $"{Kind.Name}/{Name}";
}
