using System.Text.Json.Nodes;

namespace MiniKube.Testing.Protocol;

/// <summary>A container as the kubelet would start it now. References to variables are already expanded.</summary>
/// <param name="Workload">Such as <c>deployment/manager</c>.</param>
/// <param name="User">Such as <c>system:serviceaccount:default:manager</c>.</param>
/// <param name="Kubeconfig">The text of a kubeconfig with the service account's token and the pod's namespace.</param>
internal sealed record PodContainer(string Workload, string Namespace, string PodName, string Name, string User, string Kubeconfig)
{
    /// <summary>Empty if the container uses the entry point of its image.</summary>
    public required IReadOnlyList<string> Command { get; init; }

    public required IReadOnlyList<string> Args { get; init; }

    /// <summary>Includes <c>HOSTNAME</c>, and the API server's address on loopback as <c>KUBERNETES_SERVICE_HOST</c> and
    /// <c>KUBERNETES_SERVICE_PORT</c>.</summary>
    public required IReadOnlyDictionary<string, string> Env { get; init; }

    /// <summary>The TCP ports that the container declares.</summary>
    public required IReadOnlyList<int> Ports { get; init; }

    /// <summary>The ports to which admission webhooks, conversion webhooks and APIServices lead.</summary>
    public required IReadOnlyList<int> WebhookPorts { get; init; }

    /// <summary>A <c>Probe</c> of the API, in which a named port has been replaced by its number.</summary>
    public JsonObject? ReadinessProbe { get; init; }

    /// <summary>Includes that of the service account. A mount comes before those inside it.</summary>
    public required IReadOnlyList<PodMount> Mounts { get; init; }
}

/// <summary>What a container sees at one mount path.</summary>
/// <param name="Path">Absolute, and without a slash at the end.</param>
/// <param name="IsScratch">A folder that starts empty and belongs to the program, such as an <c>emptyDir</c>.</param>
internal sealed record PodMount(string Path, bool IsScratch, IReadOnlyList<PodFile> Files)
{
    /// <summary>Whether the mount is one file of a volume.</summary>
    public bool IsFile => Files is [{ Path: "" }];
}

/// <param name="Path">Relative to the mount, with slashes. Empty if the mount is this file.</param>
internal sealed record PodFile(string Path, UnixFileMode Mode, byte[] Content);
