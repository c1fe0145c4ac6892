using System.Text.Json;
using Grpc.Net.Client;
using MiniKube.Node.Kubelet.Runtime;

namespace MiniKube.Node.Kubelet.Images;

/// <summary>What the instructions <c>VOLUME</c> and <c>WORKDIR</c> have left in an image.</summary>
internal sealed record ImageConfig(IReadOnlyList<string> Volumes, string WorkingDir = "");

/// <summary>Reads the configuration of an image, which the CRI gives only in its verbose status.</summary>
internal sealed class ImageConfigs(GrpcChannel channel, TimeProvider time)
{
    private readonly Cri.ImageService.ImageServiceClient _images = new(channel);
    private readonly CriRuntime _runtime = new(channel, time);

    /// <summary>The configuration is empty if the runtime does not give it.</summary>
    /// <exception cref="RuntimeException">The runtime did not answer.</exception>
    public async Task<ImageConfig> ReadAsync(string image, CancellationToken cancellationToken)
    {
        var request = new Cri.ImageStatusRequest { Image = new Cri.ImageSpec { Image = image }, Verbose = true };
        var status = await CriRuntime.Call(_images.ImageStatusAsync(request, _runtime.NameOptions(cancellationToken)), cancellationToken);
        if (!status.Info.TryGetValue("info", out var info) || !info.StartsWith('{')) return new([]);
        var config = Field(Field(JsonElement.Parse(info), "imageSpec"), "config");
        if (Field(config, "Volumes") is not { ValueKind: JsonValueKind.Object } volumes) return new([]);
        return new([.. volumes.EnumerateObject().Select(volume => volume.Name)], Field(config, "WorkingDir").ToString());
    }

    private static JsonElement Field(JsonElement parent, string name) =>
        parent.ValueKind == JsonValueKind.Object && parent.TryGetProperty(name, out var value) ? value : default;
}
