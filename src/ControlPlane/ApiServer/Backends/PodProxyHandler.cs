using System.Globalization;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ApiServer.Backends;

/// <summary>pods/proxy: the requested port, or the first one that a container declares.</summary>
public sealed class PodProxyHandler : BackendProxyHandler
{
    private const int DefaultPort = 80;

    protected override async ValueTask<string> LocateAsync(RequestContext context, CancellationToken cancellationToken)
    {
        var target = BackendName.Parse(context.Name, "pod");
        StoredObject found =
            await context.Objects.FindAsync(context.Objects.Resource("", "pods"), context.Namespace, target.Name, cancellationToken)
                ?? throw ApiErrors.NotFound(new GroupResource("", "pods"), target.Name);
        Pod pod = found.As<Pod>();
        if (string.IsNullOrEmpty(pod.Status?.PodIP))
            throw ApiErrors.ServiceUnavailable($"error trying to reach service: pod {target.Name} has no address yet");
        // Its address may belong to another pod by now.
        if (pod.IsTerminal) throw ApiErrors.ServiceUnavailable($"error trying to reach service: pod {target.Name} has ended");
        ContainerPort[] ports = [.. (pod.Spec?.Containers ?? []).SelectMany(c => c.Ports ?? [])];
        return Url(target.Scheme, pod.Status.PodIP,
            target.Port.Length > 0 ? Number(ports, target.Port) : ports is [var first, ..] ? first.ContainerPortValue : DefaultPort);
    }

    private static int Number(ContainerPort[] ports, string wanted) =>
        ports.FirstOrDefault(p => p.Name == wanted)?.ContainerPortValue
        ?? (ushort.TryParse(wanted, CultureInfo.InvariantCulture, out ushort number)
            ? number
            : throw ApiErrors.BadRequest($"invalid pod request port \"{wanted}\""));
}
