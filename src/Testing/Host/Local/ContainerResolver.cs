using System.Globalization;
using MiniKube.ControlPlane.ApiServer.Admission;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Rules.ContainerInputs;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Testing.Host.Credentials;
using MiniKube.Testing.Protocol;

namespace MiniKube.Testing.Host.Local;

/// <summary>Applies the kubelet's rules to the container of one session.</summary>
/// <param name="notice">Gets a message for each part of the pod that is left out or out of date.</param>
internal sealed class ContainerResolver(LocalSession session, CachedObjects objects, PodSources sources, Uri server, Action<string> notice)
{
    private const string Loopback = "127.0.0.1", ClusterDomain = "cluster.local";

    /// <summary>Programs listen on their pod's address and size themselves by their node, so both are those of this machine.</summary>
    private readonly PodFacts _facts = new([Loopback], [Loopback], new Dictionary<string, Quantity>(StringComparer.Ordinal)
    {
        ["cpu"] = Quantity.Parse(Text(Environment.ProcessorCount)),
        ["memory"] = Quantity.Parse(Text(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes)),
    });

    private PodContainer? _last;

    /// <summary>Once this has succeeded, variables and mounts whose objects are deleted keep their last content.</summary>
    /// <exception cref="ContainerConfigException">Something that the container needs is missing.</exception>
    public async Task<PodContainer> ResolveAsync(CancellationToken cancellationToken)
    {
        var account = await sources.AccountAsync(session.Pod, cancellationToken);
        var pod = session.Pod with { Spec = ServiceAccountPlugin.WithAccount(session.Pod.Spec!, account) };
        var container = pod.Spec.FindContainer(session.ContainerName)
            ?? throw new ContainerConfigException($"container \"{session.ContainerName}\" not found");
        foreach (var other in pod.Spec.InitContainers ?? []) notice($"the init container \"{other.Name}\" is not run");
        foreach (var other in pod.Spec.Containers.Where(c => c.Name != container.Name))
            notice($"the container \"{other.Name}\" is not run");
        var env = await EnvironmentAsync(pod, container, cancellationToken);
        List<PodMount> mounts = [];
        foreach (var mount in container.VolumeMounts ?? []) mounts.Add(await MountAsync(pod, mount, env, cancellationToken));

        var user = $"system:serviceaccount:{pod.Namespace}:{account.Name}";
        var token = await sources.GetAsync(pod, audience: null, expirationSeconds: 0, cancellationToken);
        var kubeconfig = KubeconfigRoute.Kubeconfig(server, sources.Authority, user, new() { ["token"] = token.Token }, pod.Namespace);
        return _last = new PodContainer($"{session.Workload}", pod.Namespace, pod.Name, container.Name, user, kubeconfig.ToJsonString())
        {
            Command = Expand(container.Command, env),
            Args = Expand(container.Args, env),
            Env = env,
            Ports = [.. (container.Ports ?? []).Where(port => port.Protocol is null or "TCP").Select(port => port.ContainerPortValue)],
            WebhookPorts = [.. await WebhookPorts.OfAsync(session, objects, cancellationToken)],
            ReadinessProbe = container.ReadinessProbe is { } probe ? ApiJson.ToDocument(WithPortNumbers(probe, container)) : null,
            Mounts = [.. mounts.OrderBy(mount => mount.Path, StringComparer.Ordinal)],
        };
    }

    /// <summary>Unlike the kubelet, this sets no variables for other Services, because the program cannot reach cluster IPs.</summary>
    private async Task<IReadOnlyDictionary<string, string>> EnvironmentAsync(Pod pod, Container container,
        CancellationToken cancellationToken)
    {
        var services = new Dictionary<string, string>(StringComparer.Ordinal)
        {
            ["KUBERNETES_SERVICE_HOST"] = server.IdnHost,
            ["KUBERNETES_SERVICE_PORT"] = Text(server.Port),
            ["KUBERNETES_SERVICE_PORT_HTTPS"] = Text(server.Port),
        };
        try
        {
            var resolved = await new ContainerEnvironment(sources, Skip).ResolveAsync(pod, container, _facts, services, cancellationToken);
            var env = resolved.ToDictionary(StringComparer.Ordinal);
            env.TryAdd("HOSTNAME", PodHostname.For(pod, ClusterDomain));
            return env;
        }
        catch (ContainerConfigException e) when (_last?.Env is { } last)
        {
            notice($"the environment is not updated: {e.Message}");
            return last;
        }
    }

    private string? Skip(FileKeySelector selector)
    {
        notice($"the fileKeyRef \"{selector.Key}\" is left out, because no init container writes {selector.Path}");
        return null;
    }

    private async Task<PodMount> MountAsync(Pod pod, VolumeMount mount, IReadOnlyDictionary<string, string> env,
        CancellationToken cancellationToken)
    {
        var empty = LocalMounts.Scratch(mount.MountPath);
        // The template of a StatefulSet does not list the volumes of its claims.
        var volume = pod.Spec?.Volumes?.FirstOrDefault(v => v.Name == mount.Name);
        if (volume is null || ProjectedSources.Projection(volume) is not { } projection)
        {
            if (volume?.EmptyDir is null) notice($"the volume \"{mount.Name}\" is replaced by an empty folder at {empty.Path}");
            return empty;
        }

        try
        {
            List<KeyValuePair<string, VolumeFile>> files = [];
            var projected = new ProjectedSources(sources, sources);
            foreach (var source in projection.Sources ?? [])
                await projected.ProjectAsync(pod, volume.Name, source, projection.DefaultMode, _facts, files.AddRange, cancellationToken);
            return LocalMounts.Of(mount.MountPath, VariableExpansion.SubPath(mount, env), files);
        }
        catch (VolumeException e) when (_last?.Mounts.FirstOrDefault(m => m.Path == empty.Path) is { } last)
        {
            notice($"{last.Path} is not updated: {e.Message}");
            return last;
        }
        catch (VolumeException e)
        {
            throw new ContainerConfigException($"volume \"{mount.Name}\": {e.Message}");
        }
    }

    private static Probe WithPortNumbers(Probe probe, Container container)
    {
        return probe with
        {
            HttpGet = probe.HttpGet is { } http ? http with { Port = Number(http.Port) } : null,
            TcpSocket = probe.TcpSocket is { } tcp ? tcp with { Port = Number(tcp.Port) } : null,
        };

        IntOrString Number(IntOrString port) => port.Text is not { } name
            ? port
            : container.Ports?.FirstOrDefault(p => p.Name == name)?.ContainerPortValue
                ?? throw new ContainerConfigException($"readiness probe: port \"{name}\" not found");
    }

    private static string[] Expand(IReadOnlyList<string>? words, IReadOnlyDictionary<string, string> env) =>
        [.. (words ?? []).Select(word => VariableExpansion.Expand(word, env.GetValueOrDefault))];

    private static string Text(long number) => number.ToString(CultureInfo.InvariantCulture);
}
