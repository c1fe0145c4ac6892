using Grpc.Net.Client;
using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Integration.Tests.Parts;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Images;
using MiniKube.Node.Kubelet.Files;
using MiniKube.Node.Kubelet.Images;
using MiniKube.Node.Kubelet.Protections.VerifiedPulls;
using MiniKube.Node.Kubelet.Recovery;
using MiniKube.Node.Kubelet.Runtime;
using Runtime.V1;

namespace MiniKube.Integration.Tests.Node;

/// <summary>The real containerd with the local images, and the part of the kubelet that pulls.</summary>
public sealed class PullingNode : IAsyncLifetime
{
    private readonly TemporaryFolder _folder = new();
    private readonly LeasesInUse _leases = new();
    private ChildProcess _containerd = null!;
    private GrpcChannel _channel = null!;

    public CriRuntime Runtime => new(_channel, TimeProvider.System);

    public ImageNames Names => new(_channel, TimeProvider.System);

    private ImageAccess Access => new(_folder["access"]);

    public string Socket => new ClusterPaths(_folder.Path).ContainerdSocket(1);

    public async ValueTask InitializeAsync()
    {
        _containerd = await RunningContainerd.StartAsync(new ClusterPaths(_folder.Path));
        _channel = CriRuntime.Connect(Socket);
        await ImportAsync(await LocalImages.EnsureAsync(_folder.Path, default));
    }

    public ImageRepair NewRepair() => new(_channel, TimeProvider.System, NullLogger.Instance);

    public Task<bool> ImportAsync(string archive) => NodeImages.ImportAsync(Socket, [archive], TimeProvider.System, default);

    public Task<Image> PullAsync(string name, AuthConfig? credentials = null, ImageShares? shares = null, string owner = "owner",
        CancellationToken cancellationToken = default, PullMemory? memory = null) =>
        new RegistryPulls(_channel, Access, _folder["certs.d"], shares ?? Shares(_ => true), TimeProvider.System)
        {
            Memory = memory ?? new(),
            Leases = _leases,
        }
            .PullAsync(new(PodOf(owner), ImageName.Parse(name)!, credentials, new()), cancellationToken);

    public ImageShares Shares(Func<DiskUsage, bool> hasRoom, long maxMemory = ImageShares.MaxMemory, TimeProvider? time = null) =>
        new(_channel, new(Runtime, Runtime, CriRuntime.PauseImage, time ?? TimeProvider.System, NullLogger.Instance), hasRoom, maxMemory);

    public Task<bool> IsPublicAsync(string name, Image image) =>
        Access.AllowsAsync(PodOf("stranger"), ImageName.Parse(name)!, image.Id, () => Task.FromResult<IReadOnlyList<AuthConfig>>([]));

    /// <returns>The folder with the settings of all registries.</returns>
    public string Configure(string registry, string hostsToml)
    {
        File.WriteAllText(Path.Combine(Directory.CreateDirectory(_folder["certs.d/" + registry]).FullName, "hosts.toml"), hostsToml);
        return _folder["certs.d"];
    }

    public async Task<string> CtrAsync(params string[] arguments)
    {
        var result = await Tool.RunAsync("ctr", ["-a", Socket, "-n", "k8s.io", .. arguments]);
        Assert.True(result.ExitCode == 0, result.ToString());
        return result.Output;
    }

    public async Task CollectGarbageAsync() => await CtrAsync("leases", "delete", "--sync", (await CtrAsync("leases", "create")).Trim());

    public async ValueTask DisposeAsync()
    {
        await _containerd.DisposeAsync();
        _channel.Dispose();
        _folder.Dispose();
    }

    private static Pod PodOf(string uid) => new() { Metadata = new() { Uid = uid, Namespace = uid } };
}
