using System.Collections.Concurrent;
using System.Globalization;
using System.Text;
using MiniKube.Machinery.Api.Records;
using MiniKube.Node.Kubelet.Model;

namespace MiniKube.Node.Kubelet.Runtime;

/// <summary>Reads what the runtime knows of a pod into our own records.</summary>
/// <param name="isStale">Whether an address is no longer the node's. Its sandbox is read as having none, and is therefore replaced.</param>
public sealed class RuntimeStateReader(IContainerRuntime runtime, Func<string, bool> isStale)
{
    private readonly ConcurrentDictionary<string, KnownPod> _pods = new(StringComparer.Ordinal);
    private string? _runtimeName;

    /// <summary>Asked once for each container whose status has no user.</summary>
    internal Func<string, CancellationToken, Task<Cri.LinuxContainerUser?>> ReadUser { get; init; } =
        (_, _) => Task.FromResult<Cri.LinuxContainerUser?>(null);

    /// <summary>Reads the cgroup of a pod's container, given its ID, or that of the pod for null.</summary>
    internal Func<Pod, string?, OomCounts?> CountOomKills { get; init; } = (_, _) => null;

    /// <summary>Calls for the same pod must not overlap.</summary>
    /// <exception cref="RuntimeException">The runtime did not answer.</exception>
    public async Task<PodRuntimeState> ReadAsync(Pod pod, CancellationToken cancellationToken)
    {
        var known = _pods.GetOrAdd(pod.Uid, _ => new KnownPod(new OomKills(id => CountOomKills(pod, id)), []));
        _runtimeName ??= (await runtime.VersionAsync(cancellationToken)).RuntimeName;
        var sandboxes = new List<SandboxRecord>();
        foreach (var listed in await runtime.ListPodSandboxesAsync(pod.Uid, cancellationToken))
        {
            if (await runtime.PodSandboxStatusAsync(listed.Id, cancellationToken) is not { } status) continue;
            var sandbox = Sandbox(status);
            sandboxes.Add(sandbox.Addresses.Any(isStale) ? sandbox with { Addresses = [] } : sandbox);
        }
        var containers = new List<ContainerRecord>();
        foreach (var listed in await runtime.ListContainersAsync(pod.Uid, cancellationToken))
        {
            if (await runtime.ContainerStatusAsync(listed.Id, cancellationToken) is not { } status) continue;
            if (!known.Users.TryGetValue(status.Id, out var user))
                user = known.Users[status.Id] = status.User?.Linux ?? await ReadUser(status.Id, cancellationToken);
            containers.Add(Container(status, listed.PodSandboxId) with { RuntimeName = _runtimeName, User = user });
        }
        foreach (var removed in known.Users.Keys.Except(containers.Select(c => c.Id)).ToList()) known.Users.Remove(removed);
        return new PodRuntimeState { Sandboxes = sandboxes, Containers = known.OomKills.Mark(containers) };
    }

    public void ForgetPod(string podUid) => _pods.TryRemove(podUid, out _);

    public static SandboxRecord Sandbox(Cri.PodSandboxStatus status)
    {
        var ready = status.State == Cri.PodSandboxState.SandboxReady;
        var addresses = ready && status.Network is { Ip.Length: > 0 } network
            ? new[] { network.Ip }.Concat(network.AdditionalIps.Select(i => i.Ip)).ToArray() : [];
        return new SandboxRecord
        {
            Id = status.Id,
            Attempt = status.Metadata?.Attempt ?? 0,
            Ready = ready,
            CreatedAt = FromNanoseconds(status.CreatedAt) ?? default,
            HostNetwork = status.Linux?.Namespaces?.Options?.Network == Cri.NamespaceMode.Node,
            Handler = status.RuntimeHandler,
            Addresses = addresses,
        };
    }

    public static ContainerRecord Container(Cri.ContainerStatus status, string sandboxId)
    {
        var phase = status.State switch
        {
            Cri.ContainerState.ContainerRunning => ContainerPhase.Running,
            Cri.ContainerState.ContainerExited => ContainerPhase.Exited,
            Cri.ContainerState.ContainerCreated => ContainerPhase.Created,
            _ => ContainerPhase.Unknown,
        };
        return new ContainerRecord
        {
            Id = status.Id,
            Name = status.Labels.GetValueOrDefault(RuntimeLabels.ContainerName) ?? status.Metadata?.Name ?? "",
            SandboxId = sandboxId,
            Phase = phase,
            RestartCount = int.TryParse(status.Annotations.GetValueOrDefault(RuntimeLabels.RestartCount), CultureInfo.InvariantCulture,
                out var count) ? count : 0,
            Hash = ContainerHash.Parse(status.Annotations.GetValueOrDefault(RuntimeLabels.ContainerHash)),
            CreatedAt = FromNanoseconds(status.CreatedAt) ?? default,
            StartedAt = FromNanoseconds(status.StartedAt),
            FinishedAt = FromNanoseconds(status.FinishedAt),
            ExitCode = status.ExitCode,
            Reason = status.Reason,
            Message = phase == ContainerPhase.Exited ? TerminationMessage.Read(status) : "",
            Image = status.Annotations.GetValueOrDefault(RuntimeLabels.ImageName) ?? status.Image?.Image ?? "",
            ImageId = status.Annotations.GetValueOrDefault(RuntimeLabels.ImageDigest) ?? status.ImageRef,
            LogPath = status.LogPath,
            Annotations = status.Annotations.ToDictionary(),
            Resources = status.Annotations.TryGetValue(RuntimeLabels.Resources, out var resources)
                ? ApiJson.Deserialize<ResourceRequirements>(Encoding.UTF8.GetBytes(resources)) : null,
        };
    }

    private static DateTimeOffset? FromNanoseconds(long value) => value <= 0 ? null : DateTimeOffset.UnixEpoch.AddTicks(value / 100);

    /// <param name="Users">By container ID.</param>
    private sealed record KnownPod(OomKills OomKills, Dictionary<string, Cri.LinuxContainerUser?> Users);
}
