using MiniKube.Machinery.Limits;
using MiniKube.Node.Kubelet.Images;
using MiniKube.Node.Kubelet.Protections.VerifiedPulls;

namespace MiniKube.Integration.Tests.Node;

public sealed class LayerDownloadTests
{
    [Fact]
    public async Task A_download_has_no_turn_while_its_chunk_is_written()
    {
        await using var registry = await ScriptedRegistry.StartAsync();
        var name = ImageName.Parse(registry.Publish("app", [ScriptedRegistry.NewLayer()]))!;
        using var repository = new Repository(RegistryHost.For(name.Registry, "/nonexistent"), name, null, "default");
        var manifest = await repository.ManifestAsync(await repository.ResolveAsync(default), default);
        var turns = new KeyedConcurrency(DownloadTurn.Threads, perKey: 1);

        await foreach (var _ in LayerDownload.ReadAsync(repository, manifest.Layers[0], new(), new(turns, "a"), default))
        {
            var other = turns.EnterAsync("a", default);
            Assert.True(other.IsCompleted);
            (await other).Dispose();
        }
    }
}
