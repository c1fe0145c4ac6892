using System.Text.Json.Nodes;
using MiniKube.Testing.Connecting;

namespace MiniKube.Testing.Local;

/// <summary>A container as the kubelet would start it now. References to variables are already expanded.</summary>
internal sealed class PodContainer(JsonNode json)
{
    /// <summary>Such as <c>deployment/manager</c>.</summary>
    public string Workload { get; } = json.Text("workload");

    public string Namespace { get; } = json.Text("namespace");

    public string PodName { get; } = json.Text("podName");

    public string Name { get; } = json.Text("name");

    /// <summary>Such as <c>system:serviceaccount:default:manager</c>.</summary>
    public string User { get; } = json.Text("user");

    /// <summary>The text of a kubeconfig with the service account's token and the pod's namespace.</summary>
    public string Kubeconfig { get; } = json.Text("kubeconfig");

    /// <summary>Empty if the container uses the entry point of its image.</summary>
    public IReadOnlyList<string> Command { get; } = [.. json.Elements("command").Select(word => word.Text())];

    public IReadOnlyList<string> Arguments { get; } = [.. json.Elements("args").Select(word => word.Text())];

    /// <summary>Includes <c>HOSTNAME</c>, and the API server's address on loopback as <c>KUBERNETES_SERVICE_HOST</c> and
    /// <c>KUBERNETES_SERVICE_PORT</c>.</summary>
    public IReadOnlyDictionary<string, string> Environment { get; } =
        json["env"]!.AsObject().ToDictionary(variable => variable.Key, variable => variable.Value.Text());

    /// <summary>The TCP ports that the container declares.</summary>
    public IReadOnlyList<int> Ports { get; } = [.. json.Elements("ports").Select(port => (int)port)];

    /// <summary>The ports to which admission webhooks, conversion webhooks and APIServices lead.</summary>
    public IReadOnlyList<int> WebhookPorts { get; } = [.. json.Elements("webhookPorts").Select(port => (int)port)];

    /// <summary>A <c>Probe</c> of the API, in which a named port has been replaced by its number.</summary>
    public JsonNode? ReadinessProbe { get; } = json["readinessProbe"];

    /// <summary>Includes that of the service account. A mount comes before those inside it.</summary>
    public IReadOnlyList<PodMount> Mounts { get; } = [.. json.Elements("mounts").Select(PodMount.Read)];
}

/// <param name="Path">Absolute, and without a slash at the end.</param>
/// <param name="IsFile">The mount is one file of a volume, which is the only element of <paramref name="Files"/>.</param>
/// <param name="IsScratch">A folder that starts empty and belongs to the program, such as an <c>emptyDir</c>.</param>
internal sealed record PodMount(string Path, bool IsFile, bool IsScratch, IReadOnlyList<PodFile> Files)
{
    public static PodMount Read(JsonNode json) =>
        new(json.Text("path"), (bool?)json["isFile"] == true, (bool?)json["isScratch"] == true,
            [.. json.Elements("files").Select(PodFile.Read)]);
}

/// <param name="Path">Relative to the mount, with slashes. Empty if the mount is this file.</param>
internal sealed record PodFile(string Path, UnixFileMode Mode, byte[] Content)
{
    public static PodFile Read(JsonNode json) =>
        new(json.Text("path"), (UnixFileMode)((int?)json["mode"] ?? 0), Convert.FromBase64String(json.Text("content")));
}
