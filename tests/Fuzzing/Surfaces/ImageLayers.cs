using System.Formats.Tar;
using MiniKube.Fuzzing.Tests.Engine;
using MiniKube.Node.Kubelet.Protections.VerifiedPulls;

namespace MiniKube.Fuzzing.Tests.Surfaces;

/// <summary>A layer from a registry, after it has been decompressed. The result must not depend on how it is split into chunks.</summary>
internal sealed class ImageLayers : ISurface
{
    private const int BlockSize = 512;

    public IReadOnlyList<byte[]> Corpus { get; } =
    [
        Archive("bin", (type, path) => new UstarTarEntry(type, path)),
        Archive(new string('u', 98), (type, path) => new UstarTarEntry(type, path)),
        Archive(new string('g', 120), (type, path) => new GnuTarEntry(type, path)),
        Archive(string.Join('/', Enumerable.Repeat('p', LayerPaths.MaxDepth - 1)), (type, path) => new PaxTarEntry(type, path)),
    ];

    public IReadOnlyList<string> Words { get; } =
        ["10 size=0\n", "28 size=9223372036854775807\n", "11 path=a/\n", "22 GNU.sparse.major=1\n", "/../", "link/", "77777777777"];

    public ValueTask<string> TakeAsync(byte[] input)
    {
        var answer = Check([input]);
        return answer == Check(input.Chunk(BlockSize)) ? new(answer) : throw new InvalidOperationException("chunks change the result");
    }

    private static string Check(IEnumerable<byte[]> chunks)
    {
        var check = new LayerCheck();
        try
        {
            foreach (var chunk in chunks) check.Add(chunk);
            return $"{check.Usage.Files} files";
        }
        catch (InvalidDataException e)
        {
            return Refusal.Of(e.Message);
        }
    }

    private static byte[] Archive(string folder, Func<TarEntryType, string, TarEntry> create)
    {
        var (link, file) = (create(TarEntryType.SymbolicLink, "link"), create(TarEntryType.RegularFile, folder + "/file"));
        (link.LinkName, file.DataStream) = (folder, new MemoryStream("content"u8.ToArray()));
        using var archive = new MemoryStream();
        using var writer = new TarWriter(archive);
        foreach (var entry in new[] { create(TarEntryType.Directory, folder + "/"), link, file })
        {
            entry.ModificationTime = DateTimeOffset.UnixEpoch;
            writer.WriteEntry(entry);
        }
        return archive.ToArray();
    }
}
