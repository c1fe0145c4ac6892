using Microsoft.AspNetCore.Http;
using MiniKube.Node.Kubelet.Pods;

namespace MiniKube.Node.Kubelet.Server;

/// <summary>Finds the container that a request's path names.</summary>
public sealed class ContainerLookup(PodManager pods, IRuntimeLookup runtime, IConnectionSlots forwarded)
{
    /// <exception cref="RequestException">There is no such pod or container, or it does not run.</exception>
    public async Task<(Pod Pod, Container Spec, Cri.ContainerStatus Status)> FindAsync(HttpContext http, bool previous,
        CancellationToken cancellationToken)
    {
        var name = Route(http, "container");
        var pod = FindPod(http);
        var spec = pod.Spec.FindContainer(name)
            ?? throw new RequestException(404, $"container not found (\"{name}\")");
        var reported = (pod.Status?.ContainerStatuses ?? []).Concat(pod.Status?.InitContainerStatuses ?? [])
            .Concat(pod.Status?.EphemeralContainerStatuses ?? []).FirstOrDefault(s => s.Name == name);
        // The previous container is the one in lastState. During a back-off, that is the newest one.
        var skipsNewest = previous && !(reported?.LastState?.Terminated?.ContainerID is { } last && last == reported.ContainerID);
        if (await runtime.FindContainerAsync(pod.Namespace, pod.Uid, name, skipsNewest, cancellationToken) is { } status)
            return (pod, spec, status);
        if (previous) throw new RequestException(400, $"previous terminated container \"{name}\" in pod \"{pod.Name}\" not found");
        throw new RequestException(400, $"container \"{name}\" in pod \"{pod.Name}\" {WhyMissing(reported?.State)}");
    }

    /// <exception cref="RequestException">There is no such pod here.</exception>
    public PodDialer DialerFor(HttpContext http) => new(FindPod(http), runtime, forwarded);

    /// <exception cref="RequestException">There is no such pod here.</exception>
    public Pod FindPod(HttpContext http)
    {
        var (ns, name) = (Route(http, "ns"), Route(http, "pod"));
        return pods.Find(ns, name) ?? throw new RequestException(404, $"pod \"{name}\" not found");
    }

    private static string WhyMissing(ContainerState? state) => state switch
    {
        { Waiting.Reason: "ErrImagePull" } => "is waiting to start: image can't be pulled",
        { Waiting.Reason: "ImagePullBackOff" } => "is waiting to start: trying and failing to pull image",
        { Waiting: { } waiting } => $"is waiting to start: {waiting.Reason}",
        { Terminated: not null } => "is terminated",
        _ => "is not available",
    };

    private static string Route(HttpContext http, string name) => http.Request.RouteValues[name] as string ?? "";
}
