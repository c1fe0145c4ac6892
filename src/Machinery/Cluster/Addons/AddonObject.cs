using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Machinery.Cluster.Addons;

/// <summary>An object of an add-on's manifest, and the object of that name in the cluster.</summary>
/// <param name="Path">Its path in the API.</param>
/// <param name="Live">Null if the cluster has none.</param>
internal sealed record AddonObject(JsonObject Manifest, string Path, JsonObject? Live)
{
    public const string FieldManager = "mk";
    public const string Namespace = "kube-system";

    public string Kind => (string)Manifest["kind"]!;

    public string Name => (string)Manifest["metadata"]!["name"]!;

    public bool IsWorkload => Kind is "Deployment" or "DaemonSet" or "PodTemplate";

    /// <summary>Whether the user has created the object or applied a manifest over it. A workload stays ours while it has our image,
    /// which an upgrade must replace. An edit such as <c>kubectl set image</c> counts only if it also changes the program.</summary>
    public bool IsUsers => Live is not null && (IsWorkload
        ? !PodOf(Live).Spec!.Containers!.Any(HasOurImage) && (IsAppliedByUser || !IsCreatedByUs || RunsOtherProgram)
        : IsAppliedByUser || !IsCreatedByUs);

    public bool IsOurs => Live is not null && !IsUsers;

    private ObjectMeta Metadata => ApiJson.FromDocument<ObjectMeta>(Live!["metadata"]!.AsObject());

    private bool IsAppliedByUser =>
        Metadata.Annotations?.Keys.Any(k => k is "kubectl.kubernetes.io/last-applied-configuration" or "meta.helm.sh/release-name") == true
        || Metadata.ManagedFields?.Any(m => m is { Operation: "Apply", Manager: not FieldManager, Subresource: null or "" }) == true;

    /// <summary>Applying an object that has only a name records no manager.</summary>
    private bool IsCreatedByUs => Metadata.ManagedFields is not [_, ..] managers || Kind is "Lease" or "ConfigMap"
        || managers.Any(m => m is { Operation: "Apply", Manager: FieldManager });

    private string? Program => ProgramOf(PodOf(Manifest).Spec!.Containers![0]);

    /// <summary>The arguments decide, because our command survives when a manifest without one is applied over ours.</summary>
    private bool RunsOtherProgram => PodOf(Live!).Spec!.Containers!.All(c => (c.Args is [var first, ..] ? first : ProgramOf(c)) != Program);

    public static string? ProgramOf(Container container) => (container.Command ?? container.Args) is [var first, ..] ? first : null;

    public PodTemplateSpec PodOf(JsonObject workload) => Kind switch
    {
        "Deployment" => ApiJson.FromDocument<Deployment>(workload).Spec!.Template!,
        "DaemonSet" => ApiJson.FromDocument<DaemonSet>(workload).Spec!.Template!,
        _ => ApiJson.FromDocument<PodTemplate>(workload).Template!,
    };

    /// <summary>The user's Deployment without what only our program needs, or null if it has none of that. Applying a manifest over ours
    /// keeps our volumes, and an upgrade can remove the folder of one.</summary>
    public Deployment? WithoutLeftovers()
    {
        if (Kind != "Deployment" || !IsUsers || !IsCreatedByUs || !RunsOtherProgram) return null;
        var (deployment, ours) = (ApiJson.FromDocument<Deployment>(Live!), PodOf(Manifest).Spec!);
        var (template, volumes) = (deployment.Spec!.Template!, ours.Volumes!.Select(v => v.Name).ToList());
        if (template.Spec!.Volumes?.Any(v => volumes.Contains(v.Name)) != true) return null;
        var pod = template.Spec with
        {
            Volumes = [.. template.Spec.Volumes.Where(v => !volumes.Contains(v.Name))],
            Containers = [.. template.Spec.Containers!.Select(Clean)],
        };
        return deployment with { Spec = deployment.Spec with { Template = template with { Spec = pod } } };

        Container Clean(Container c) => c with
        {
            Command = ProgramOf(c) == Program ? null : c.Command,
            StartupProbe = c.StartupProbe?.FailureThreshold == ours.Containers![0].StartupProbe?.FailureThreshold ? null : c.StartupProbe,
            VolumeMounts = c.VolumeMounts?.Where(m => !volumes.Contains(m.Name)).ToList(),
        };
    }

    private static bool HasOurImage(Container container) =>
        container.Image?.StartsWith("docker.io/library/mk-addons:", StringComparison.Ordinal) == true;
}
