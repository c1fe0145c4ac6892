using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Hosting.Options;

namespace MiniKube.Addons.Storage;

/// <summary>The flags of <c>mk-local-provisioner</c>.</summary>
public sealed record ProvisionerOptions
{
    [Flag("kubeconfig", "Path to the kubeconfig file of the API server's client. If it is not set, the service account of the pod is used.")]
    public string Kubeconfig { get; init; } = "";

    [Flag("node-name", "The node on which this process runs.")]
    public string NodeName { get; init; } = "";

    [Flag("volumes-dir", "The folder on the node in which each volume gets a folder.")]
    public string VolumesDir { get; init; } = "";

    [Flag("provisioner", "The provisioner that StorageClasses name.")]
    public string Provisioner { get; init; } = VolumeAnnotations.LocalProvisioner;

    [FlagGroup]
    public LoggingFlags Logging { get; init; } = new();

    /// <summary>The first error in the options, or null.</summary>
    public string? Validate()
    {
        if (NodeName.Length == 0) return "--node-name is required";
        if (Provisioner.Length == 0) return "--provisioner must not be empty";
        return Path.IsPathFullyQualified(VolumesDir) ? null : "--volumes-dir must be an absolute path";
    }
}
