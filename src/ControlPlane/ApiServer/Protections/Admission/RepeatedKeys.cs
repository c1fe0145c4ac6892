using MiniKube.ControlPlane.ApiServer.Admission;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ApiServer.Protections.Admission;

/// <summary>Keeps a node from repeating a condition or a container in a status. A patch changes only the first entry, but readers may
/// use the last or any of them, so a second entry could hide what a controller has written.</summary>
internal static class RepeatedKeys
{
    /// <summary>Existing repetitions are allowed, so that they do not stop a kubelet from reporting.</summary>
    public static void Check(AdmissionAttributes a, string node)
    {
        if (Repeated(a, a.Object).Except(Repeated(a, a.OldObject)).FirstOrDefault() is { } key)
            throw a.Forbidden($"node \"{node}\" cannot report {key} more than once");
    }

    private static IEnumerable<string> Repeated(AdmissionAttributes a, ApiObject? obj) =>
        obj is null ? [] : Keys(a, obj).CountBy(key => key).Where(count => count.Value > 1).Select(count => count.Key);

    private static IEnumerable<string> Keys(AdmissionAttributes a, ApiObject obj) =>
        (a.Resource.Group, a.Resource.Resource, a.Subresource) switch
        {
            ("", "nodes", "" or "status") => (obj.As<Node>().Status?.Conditions ?? []).Select(c => Condition(c.Type)),
            ("", "persistentvolumeclaims", "status") =>
                (obj.As<PersistentVolumeClaim>().Status?.Conditions ?? []).Select(c => Condition(c.Type)),
            ("", "pods", "status") when obj.As<Pod>().Status is { } status => (status.ContainerStatuses ?? [])
                .Concat(status.InitContainerStatuses ?? []).Concat(status.EphemeralContainerStatuses ?? [])
                .Select(c => $"container \"{c.Name}\"").Concat((status.Conditions ?? []).Select(c => Condition(c.Type))),
            _ => [],
        };

    private static string Condition(string? type) => $"condition \"{type}\"";
}
