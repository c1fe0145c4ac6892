using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Cli.Mk.Doctor;

/// <summary>The pods of an add-on, as <c>deploy/manifests</c> labels them.</summary>
/// <param name="Name">The value of the label, and the name of the add-on's Service, if it has one.</param>
/// <param name="Loss">What does not work without them.</param>
internal sealed record AddonPods(string Title, string Label, string Name, string Loss)
{
    public const string Namespace = "kube-system";

    public static AddonPods Dns { get; } = new("DNS", "k8s-app", "kube-dns", "Pods need it to resolve names.");

    public static AddonPods Metrics { get; } = new("metrics", "k8s-app", "metrics-server", "Autoscalers and `kubectl top` need it.");

    public static AddonPods Storage { get; } = new("storage", "app", "mk-local-provisioner", "New claims need it to get a volume.");

    public static AddonPods Gateway { get; } = new("gateway", "app", "mk-gateway", "It serves Ingresses and Gateways.");

    public static IReadOnlyList<AddonPods> All { get; } = [Dns, Metrics, Storage, Gateway];

    /// <summary>Its name for <c>--disable</c>.</summary>
    public string Part => Title.ToLowerInvariant();

    /// <summary>The arguments with which kubectl selects them.</summary>
    public string Selection => $"-n {Namespace} -l {Label}={Name}";

    public bool Includes(Pod pod) => pod.Namespace == Namespace && pod.Labels.GetValueOrDefault(Label) == Name;
}
