using System.Text.Json.Nodes;
using Grpc.Core;
using Grpc.Core.Interceptors;
using Grpc.Net.Client;
using MiniKube.Machinery.Grpc.Client;
using MiniKube.Node.Kubelet.Model;

namespace MiniKube.Node.Kubelet.Runtime;

/// <summary>A container runtime behind a CRI v1 socket. Thread-safe. Calls that wait for no process or network end after
/// two minutes.</summary>
public sealed partial class CriRuntime(GrpcChannel channel, TimeProvider time, params Interceptor[] interceptors)
    : IContainerRuntime, IImageService
{
    public const string PauseImage = "registry.k8s.io/pause:3.6";
    private static readonly TimeSpan CallTimeout = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan StartGrace = TimeSpan.FromSeconds(5);
    private readonly Cri.RuntimeService.RuntimeServiceClient _runtime = new(channel.Intercept(interceptors));
    private readonly Cri.ImageService.ImageServiceClient _images = new(channel.Intercept(interceptors));
    private readonly Containerd.Images.V1.Images.ImagesClient _names = new(channel);

    /// <param name="endpoint"><c>unix:///path</c> or a bare path.</param>
    public static GrpcChannel Connect(string endpoint) =>
        GrpcChannels.Open(endpoint.StartsWith('/') ? "unix://" + endpoint : endpoint,
            new ChannelSettings { MaxReceiveMessageSize = 16 * 1024 * 1024 });

    public Task<Cri.VersionResponse> VersionAsync(CancellationToken cancellationToken) =>
        Call(_runtime.VersionAsync(new Cri.VersionRequest { Version = "v1" }, Options(cancellationToken)), cancellationToken);

    public Task<Cri.StatusResponse> StatusAsync(CancellationToken cancellationToken) =>
        Call(_runtime.StatusAsync(new Cri.StatusRequest(), Options(cancellationToken)), cancellationToken);

    /// <returns>Null if the runtime does not say, as containerd before 2.0.</returns>
    internal async Task<Cri.CgroupDriver?> CgroupDriverAsync(CancellationToken cancellationToken)
    {
        try
        {
            var call = _runtime.RuntimeConfigAsync(new Cri.RuntimeConfigRequest(), Options(cancellationToken));
            return (await Call(call, cancellationToken)).Linux?.CgroupDriver;
        }
        catch (RuntimeException e) when (e.Code == "Unimplemented")
        {
            return null;
        }
    }

    /// <returns>The JSON in the verbose status; null if the runtime has none.</returns>
    public async Task<string?> ConfigurationAsync(CancellationToken cancellationToken) =>
        (await Call(_runtime.StatusAsync(new Cri.StatusRequest { Verbose = true }, Options(cancellationToken)), cancellationToken))
        .Info.GetValueOrDefault("config");

    public Task UpdatePodCidrAsync(string podCidr, CancellationToken cancellationToken) => Call(_runtime.UpdateRuntimeConfigAsync(
        new Cri.UpdateRuntimeConfigRequest
        {
            RuntimeConfig =
            new Cri.RuntimeConfig { NetworkConfig = new Cri.NetworkConfig { PodCidr = podCidr } }
        }, Options(cancellationToken)),
            cancellationToken);

    /// <summary>Once the call has begun, it is not cancelled, because containerd may then leave the sandbox's shim running.</summary>
    public async Task<string> RunPodSandboxAsync(Cri.PodSandboxConfig config, string runtimeHandler, CancellationToken cancellationToken)
    {
        var request = new Cri.RunPodSandboxRequest { Config = config, RuntimeHandler = runtimeHandler };
        cancellationToken.ThrowIfCancellationRequested();
        var call = _runtime.RunPodSandboxAsync(request, Options(CancellationToken.None, CallTimeout * 2));
        return (await Call(call, CancellationToken.None)).PodSandboxId;
    }

    public Task StopPodSandboxAsync(string id, CancellationToken cancellationToken) =>
        IgnoreMissing(
            Call(_runtime.StopPodSandboxAsync(new Cri.StopPodSandboxRequest { PodSandboxId = id }, Options(cancellationToken)),
                cancellationToken));

    public Task RemovePodSandboxAsync(string id, CancellationToken cancellationToken) =>
        IgnoreMissing(
            Call(_runtime.RemovePodSandboxAsync(new Cri.RemovePodSandboxRequest { PodSandboxId = id }, Options(cancellationToken)),
                cancellationToken));

    public async Task<IReadOnlyList<Cri.PodSandbox>> ListPodSandboxesAsync(string? podUid, CancellationToken cancellationToken)
    {
        var filter = new Cri.PodSandboxFilter();
        if (podUid is not null) filter.LabelSelector[RuntimeLabels.PodUid] = podUid;
        try
        {
            return await ListAsync(filter, cancellationToken);
        }
        catch (RuntimeException e) when (e.IsTooLarge && podUid is null)
        {
            filter.State = new Cri.PodSandboxStateValue { State = Cri.PodSandboxState.SandboxReady };
            return await ListAsync(filter, cancellationToken);
        }
    }

    private async Task<IReadOnlyList<Cri.PodSandbox>> ListAsync(Cri.PodSandboxFilter filter, CancellationToken cancellationToken)
    {
        var response = await Call(_runtime.ListPodSandboxAsync(new() { Filter = filter }, Options(cancellationToken)), cancellationToken);
        return [.. response.Items.Where(s => s.Labels.ContainsKey(RuntimeLabels.PodUid))
            .OrderByDescending(s => (s.Metadata?.Attempt, s.CreatedAt))];
    }

    public async Task<Cri.PodSandboxStatus?> PodSandboxStatusAsync(string id, CancellationToken cancellationToken)
    {
        try
        {
            return (await Call(
                _runtime.PodSandboxStatusAsync(new Cri.PodSandboxStatusRequest { PodSandboxId = id }, Options(cancellationToken)),
                cancellationToken)).Status;
        }
        catch (RuntimeException e) when (e.IsNotFound) { return null; }
    }

    /// <summary>The CRI has no field for it, but containerd and CRI-O name it in their verbose status. A path in /proc is not used,
    /// because its process ID could belong to another process by now.</summary>
    public async Task<string?> NetworkNamespaceAsync(string sandboxId, CancellationToken cancellationToken)
    {
        var request = new Cri.PodSandboxStatusRequest { PodSandboxId = sandboxId, Verbose = true };
        var status = await Call(_runtime.PodSandboxStatusAsync(request, Options(cancellationToken)), cancellationToken);
        var info = JsonNode.Parse(status.Info.GetValueOrDefault("info", "{}"));
        var path = (string?)info?["sandboxMetadata"]?["Metadata"]?["NetNSPath"]
            ?? (string?)(info?["runtimeSpec"]?["linux"]?["namespaces"] as JsonArray)?.FirstOrDefault(IsNetwork)?["path"];
        return path is { Length: > 0 } && !path.StartsWith("/proc/", StringComparison.Ordinal) ? path : null;

        static bool IsNetwork(JsonNode? entry) => (string?)entry?["type"] == "network";
    }

    /// <summary>Reads the image from the verbose status, because the CRI has no field for it.</summary>
    /// <returns>Null if the runtime has not answered; the usual image if it has no name for it but our internal one.</returns>
    public async Task<string?> SandboxImageAsync(string sandboxId, CancellationToken cancellationToken)
    {
        try
        {
            var request = new Cri.PodSandboxStatusRequest { PodSandboxId = sandboxId, Verbose = true };
            var status = await Call(_runtime.PodSandboxStatusAsync(request, Options(cancellationToken, StatsTimeout)), cancellationToken);
            var image = JsonNode.Parse(status.Info.GetValueOrDefault("info", "{}"))?["image"]?.ToString();
            return string.IsNullOrEmpty(image) || FixedName.Is(image) ? PauseImage : image;
        }
        catch (RuntimeException) { return null; }
    }

    public async Task<string> CreateContainerAsync(string sandboxId, Cri.ContainerConfig config, Cri.PodSandboxConfig sandbox,
        CancellationToken cancellationToken)
    {
        var request = new Cri.CreateContainerRequest { PodSandboxId = sandboxId, Config = config, SandboxConfig = sandbox };
        return (await Call(_runtime.CreateContainerAsync(request, Options(cancellationToken)), cancellationToken)).ContainerId;
    }

    public Task StartContainerAsync(string id, CancellationToken cancellationToken) =>
        StartAsync(t => _runtime.StartContainerAsync(new Cri.StartContainerRequest { ContainerId = id }, Options(t)), cancellationToken);

    public Task UpdateContainerResourcesAsync(string id, Cri.LinuxContainerResources resources, CancellationToken cancellationToken) =>
        Call(_runtime.UpdateContainerResourcesAsync(new Cri.UpdateContainerResourcesRequest { ContainerId = id, Linux = resources },
            Options(cancellationToken)), cancellationToken);

    public Task StopContainerAsync(string id, TimeSpan grace, CancellationToken cancellationToken) => IgnoreMissing(Call(
        _runtime.StopContainerAsync(new Cri.StopContainerRequest { ContainerId = id, Timeout = (long)Math.Ceiling(grace.TotalSeconds) },
            Options(cancellationToken, CallTimeout + grace)), cancellationToken));

    public Task RemoveContainerAsync(string id, CancellationToken cancellationToken) =>
        IgnoreMissing(
            Call(_runtime.RemoveContainerAsync(new Cri.RemoveContainerRequest { ContainerId = id }, Options(cancellationToken)),
                cancellationToken));

    public async Task<IReadOnlyList<Cri.Container>> ListContainersAsync(string? podUid, CancellationToken cancellationToken)
    {
        var filter = new Cri.ContainerFilter();
        if (podUid is not null) filter.LabelSelector[RuntimeLabels.PodUid] = podUid;
        try
        {
            return await ListAsync(filter, cancellationToken);
        }
        catch (RuntimeException e) when (e.IsTooLarge && podUid is null)
        {
            List<Cri.Container> all = [];
            foreach (var sandbox in await ListPodSandboxesAsync(null, cancellationToken))
                all.AddRange(await ListAsync(new Cri.ContainerFilter { PodSandboxId = sandbox.Id }, cancellationToken));
            return all;
        }
    }

    private async Task<IReadOnlyList<Cri.Container>> ListAsync(Cri.ContainerFilter filter, CancellationToken cancellationToken)
    {
        var response = await Call(_runtime.ListContainersAsync(new() { Filter = filter }, Options(cancellationToken)), cancellationToken);
        return [.. response.Containers.Where(c => c.Labels.ContainsKey(RuntimeLabels.PodUid))
            .OrderByDescending(c => (c.Metadata?.Attempt, c.CreatedAt))];
    }

    public async Task<Cri.ContainerStatus?> ContainerStatusAsync(string id, CancellationToken cancellationToken)
    {
        try
        {
            var request = new Cri.ContainerStatusRequest { ContainerId = id };
            var status = (await Call(_runtime.ContainerStatusAsync(request, Options(cancellationToken)), cancellationToken)).Status;
            status.ImageRef = FixedName.Original(status.ImageRef);
            return status;
        }
        catch (RuntimeException e) when (e.IsNotFound) { return null; }
    }

    /// <summary>A start that is cancelled gets some time to finish. If it is interrupted, containerd may report that the container
    /// has failed.</summary>
    private async Task<T> StartAsync<T>(Func<CancellationToken, AsyncUnaryCall<T>> start, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        using var grace = new CancellationTokenSource(Timeout.InfiniteTimeSpan, time);
        await using var cancelled = cancellationToken.Register(() => grace.CancelAfter(StartGrace));
        return await Call(start(grace.Token), grace.Token);
    }

    private CallOptions Options(CancellationToken cancellationToken, TimeSpan? timeout = null) =>
        new(deadline: (time.GetUtcNow() + (timeout ?? CallTimeout)).UtcDateTime, cancellationToken: cancellationToken);

    /// <summary>For calls to containerd's own API.</summary>
    internal CallOptions NameOptions(CancellationToken cancellationToken) =>
        Options(cancellationToken).WithHeaders([ContainerdNamespace.Header]);

    internal static async Task<T> Call<T>(AsyncUnaryCall<T> call, CancellationToken cancellationToken)
    {
        using (call)
        {
            try
            {
                return await call.ResponseAsync;
            }
            catch (RpcException e)
            {
                cancellationToken.ThrowIfCancellationRequested();
                throw new RuntimeException(e.StatusCode.ToString(), e.Status.Detail, e);
            }
        }
    }

    private static async Task IgnoreMissing(Task call)
    {
        try
        {
            await call;
        }
        catch (RuntimeException e) when (e.IsNotFound) { }
    }
}
