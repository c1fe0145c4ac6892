using System.Text.Json;
using System.Text.Json.Nodes;

namespace MiniKube.Node.Kubelet.Runtime;

public sealed partial class CriRuntime
{
    /// <summary>Reads the user of a container from the OCI spec in its verbose status. Before version 2, containerd reports it nowhere
    /// else, and Kubernetes leaves it out.</summary>
    /// <returns>Null if the runtime does not tell.</returns>
    /// <exception cref="RuntimeException">The runtime did not answer.</exception>
    internal async Task<Cri.LinuxContainerUser?> ContainerUserAsync(string id, CancellationToken cancellationToken)
    {
        try
        {
            var request = new Cri.ContainerStatusRequest { ContainerId = id, Verbose = true };
            var status = await Call(_runtime.ContainerStatusAsync(request, Options(cancellationToken)), cancellationToken);
            return UserIn(status.Info.GetValueOrDefault("info", "{}"));
        }
        catch (RuntimeException e) when (e.Code is not ("Unavailable" or "DeadlineExceeded")) { return null; }
    }

    internal static Cri.LinuxContainerUser? UserIn(string info)
    {
        try
        {
            return JsonNode.Parse(info)?["runtimeSpec"]?["process"]?["user"] is not { } user ? null : new Cri.LinuxContainerUser
            {
                Uid = (long?)user["uid"] ?? 0,
                Gid = (long?)user["gid"] ?? 0,
                SupplementalGroups = { (user["additionalGids"]?.AsArray() ?? []).Select(group => (long?)group ?? 0) },
            };
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException or FormatException) { return null; }
    }
}
