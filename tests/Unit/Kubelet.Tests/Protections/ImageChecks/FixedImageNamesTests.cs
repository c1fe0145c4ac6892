using Grpc.Core;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using MiniKube.Machinery.Grpc.Client;
using MiniKube.Node.Kubelet.Protections.ImageChecks;
using MiniKube.Node.Kubelet.Runtime;
using Names = Containerd.Images.V1;

namespace MiniKube.Kubelet.Tests.Protections.ImageChecks;

public sealed class FixedImageNamesTests
{
    /// <summary>containerd 1.7 crashes on an update without a target. Version 1.6, which the integration tests use, accepts it.</summary>
    [Fact]
    public async Task The_update_of_a_name_that_already_exists_has_a_target_but_does_not_change_it()
    {
        var names = new TakenNames();
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore()
            .ConfigureKestrel(k => k.Listen(System.Net.IPAddress.Loopback, 0, o => o.Protocols = HttpProtocols.Http2));
        builder.Services.AddSingleton(names).AddSingleton(new UnnamedImage()).AddGrpc();
        await using var server = builder.Build();
        server.MapGrpcService<TakenNames>();
        server.MapGrpcService<UnnamedImage>();
        await server.StartAsync();
        using var channel = GrpcChannels.Open(server.Urls.Single());
        var runtime = new FixedImageNames(new PodRuntime(new CriRuntime(channel, TimeProvider.System)), channel, TimeProvider.System);

        await Assert.ThrowsAsync<RuntimeException>(() => runtime.RunPodSandboxAsync(new(), new(), "", default));

        var update = Assert.Single(names.Updates);
        Assert.NotNull(update.Image.Target);
        Assert.Equal("labels.io.cri-containerd.image", Assert.Single(update.UpdateMask.Paths));
    }

    private sealed class UnnamedImage : Cri.ImageService.ImageServiceBase
    {
        public override Task<Cri.ImageStatusResponse> ImageStatus(Cri.ImageStatusRequest request, ServerCallContext context) =>
            Task.FromResult(new Cri.ImageStatusResponse { Image = new() { Id = "sha256:" + new string('a', 64) } });
    }

    /// <summary>Records an update and refuses it, which ends the call under test.</summary>
    private sealed class TakenNames : Names.Images.ImagesBase
    {
        public List<Names.UpdateImageRequest> Updates { get; } = [];

        public override Task<Names.GetImageResponse> Get(Names.GetImageRequest request, ServerCallContext context) =>
            Task.FromResult(new Names.GetImageResponse { Image = new() });

        public override Task<Names.CreateImageResponse> Create(Names.CreateImageRequest request, ServerCallContext context) =>
            throw new RpcException(new(StatusCode.AlreadyExists, request.Image.Name));

        public override Task<Names.UpdateImageResponse> Update(Names.UpdateImageRequest request, ServerCallContext context)
        {
            Updates.Add(request);
            throw new RpcException(new(StatusCode.Aborted, request.Image.Name));
        }
    }
}
