using System.Formats.Tar;
using System.Net;
using System.Net.Sockets;
using Grpc.Core;
using Grpc.Net.Client;
using MiniKube.Integration.Tests.Parts;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Grpc.Client;
using MiniKube.Node.Kubelet.Protections.ImageChecks;
using MiniKube.Node.Kubelet.Runtime;
using MiniKube.Node.Kubelet.Volumes.Types.Image;
using Runtime.V1;
using ImageArchive = MiniKube.Machinery.Cluster.Images.ImageArchive;

namespace MiniKube.Integration.Tests.Grpc;

/// <summary>Our gRPC client with the real containerd, over its unix socket.</summary>
public sealed class ContainerdTests : IAsyncLifetime
{
    private readonly TemporaryFolder _folder = new();
    private ChildProcess? _containerd;
    private GrpcChannel? _channel;

    public async ValueTask InitializeAsync()
    {
        var paths = new ClusterPaths(_folder.Path);
        _containerd = await RunningContainerd.StartAsync(paths);
        _channel = GrpcChannels.Open("unix://" + paths.ContainerdSocket(1));
        await _containerd.WaitUntilAsync(AnswersAsync);
    }

    public async ValueTask DisposeAsync()
    {
        _channel?.Dispose();
        if (_containerd is not null) await _containerd.DisposeAsync();
        _folder.Dispose();
    }

    [Fact]
    public async Task An_image_that_has_not_been_unpacked_does_not_pass_the_check()
    {
        const string name = "example.com/packed:1";
        ImageArchive.Write(_folder["image.tar"], [new([name], ["/none"], [new("spec.dump", TarEntryType.RegularFile, [1])])]);
        var socket = new ClusterPaths(_folder.Path).ContainerdSocket(1);
        (await Tool.RunAsync("ctr", ["-a", socket, "-n", "k8s.io", "images", "import", "--no-unpack", _folder["image.tar"]])).Require();
        var runtime = new CriRuntime(_channel!, TimeProvider.System);
        await _containerd!.WaitUntilAsync(async () => await runtime.ImageStatusAsync(name, default) is not null);
        var check = new ImageCheck(new ContainerdSnapshots(_channel!, TimeProvider.System), new(_folder["kubelet"], _folder["logs"]));
        Assert.Contains("not been unpacked", await check.ProblemAsync("pod", name, default), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_long_error_does_not_abort_other_calls()
    {
        using var registry = new TcpListener(IPAddress.Loopback, 0);
        registry.Start();
        using var pull = new ImageService.ImageServiceClient(_channel!).PullImageAsync(
            new PullImageRequest { Image = new ImageSpec { Image = $"{registry.LocalEndpoint}/slow:1" } });
        using (await registry.AcceptSocketAsync())
        {
            await Assert.ThrowsAsync<RpcException>(() => new RuntimeService.RuntimeServiceClient(_channel!)
                .ContainerStatusAsync(new ContainerStatusRequest { ContainerId = new string('x', 100_000) }).ResponseAsync);
            registry.Stop();
        }
        Assert.Contains("/slow:1", (await Assert.ThrowsAsync<RpcException>(() => pull.ResponseAsync)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task It_tells_version_images_and_status()
    {
        var version = await new RuntimeService.RuntimeServiceClient(_channel!).VersionAsync(new VersionRequest());
        Assert.Equal(("containerd", "v1"), (version.RuntimeName, version.RuntimeApiVersion));
        var images = await new ImageService.ImageServiceClient(_channel!).ListImagesAsync(new ListImagesRequest());
        Assert.Empty(images.Images);
        var status = await new RuntimeService.RuntimeServiceClient(_channel!).StatusAsync(new StatusRequest());
        Assert.Contains(status.Status.Conditions, c => c is { Type: "RuntimeReady", Status: true });
    }

    [Fact]
    public async Task Its_errors_arrive_with_code_and_text()
    {
        var call = new RuntimeService.RuntimeServiceClient(_channel!).ContainerStatusAsync(
            new ContainerStatusRequest { ContainerId = "nosuch" });
        var e = await Assert.ThrowsAsync<RpcException>(() => call.ResponseAsync);
        Assert.Equal(StatusCode.NotFound, e.StatusCode);
        Assert.Contains("nosuch", e.Status.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_image_that_cannot_be_pulled_says_why()
    {
        var request = new PullImageRequest { Image = new ImageSpec { Image = "127.0.0.1:1/no/such:1" } };
        var call = new ImageService.ImageServiceClient(_channel!).PullImageAsync(request, deadline: DateTime.UtcNow.AddMinutes(5));
        var e = await Assert.ThrowsAsync<RpcException>(() => call.ResponseAsync);
        Assert.Contains("127.0.0.1:1", e.Status.Detail, StringComparison.Ordinal);
    }

    private async Task<bool> AnswersAsync()
    {
        try
        {
            await new RuntimeService.RuntimeServiceClient(_channel!).VersionAsync(new VersionRequest(),
                deadline: DateTime.UtcNow.AddSeconds(20));
            return true;
        }
        catch (RpcException)
        {
            return false;
        }
    }
}
