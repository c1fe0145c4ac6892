using MiniKube.Machinery.Hosting.Loops;
using MiniKube.Node.Kubelet.Images;
using MiniKube.Node.Kubelet.Images.Registries;

namespace MiniKube.Integration.Tests.Node;

public sealed class LayerDownloadTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task While_a_chunk_is_written_a_download_has_no_turn_and_only_zstd_has_a_slot(bool isZstd)
    {
        using var zstd = new ZstdSharp.Compressor();
        await using var registry = await ScriptedRegistry.StartAsync();
        var image = registry.Publish("app", [ScriptedRegistry.NewLayer()], compress: isZstd ? layer => zstd.Wrap(layer).ToArray() : null);
        var name = ImageName.Parse(image)!;
        using var repository = new Repository(RegistryHost.For(name.Registry, "/nonexistent"), name, null);
        var manifest = await repository.ManifestAsync(await repository.ResolveAsync(default), default);
        var turns = new KeyedLocks();
        var slots = new MemorySlots(1);
        Task? waiting = null;

        await foreach (var _ in LayerDownload.ReadAsync(repository, manifest.Layers[0], new(), new(turns, "a"), slots.For("a"), default))
        {
            var other = turns.EnterAsync("a", default);
            Assert.True(other.IsCompleted);
            (await other).Dispose();
            waiting ??= slots.For("b").RequireAsync(default);
            Assert.Equal(isZstd, !waiting.IsCompleted);
        }

        await waiting!.WaitAsync(TimeSpan.FromMinutes(1));
    }
}
