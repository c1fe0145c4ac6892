using System.Buffers;
using System.IO.Compression;
using System.IO.Pipelines;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;

namespace MiniKube.Node.Kubelet.Protections.VerifiedPulls;

/// <summary>Downloads, decompresses and verifies a layer.</summary>
public static class LayerDownload
{
    private const int ChunkBytes = 256 * 1024;

    /// <summary>32 MiB, which is what the highest ordinary levels of zstd need.</summary>
    private const int MaxWindowLog = 25;

    private static readonly TimeSpan ProgressTimeout = TimeSpan.FromMinutes(2);

    /// <summary>Returns the archive in chunks, each valid until the next. It is verified only when the sequence has ended.</summary>
    public static async IAsyncEnumerable<ReadOnlyMemory<byte>> ReadAsync(Repository repository, Layer layer, LayerCheck check,
        DownloadTurn turn, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        using var response = await repository.OpenAsync(layer, cancellationToken);
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        patience.CancelAfter(ProgressTimeout);
        await using var body = new LayerBody(await response.Content.ReadAsStreamAsync(cancellationToken), layer.Size, turn)
        {
            OnReceived = () => patience.CancelAfter(ProgressTimeout),
        };
        await using var archive = await DecompressAsync(body, patience.Token);
        if (archive is ZstandardStream) check.Window = 1 << MaxWindowLog;
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        var buffer = new byte[ChunkBytes];
        while (await archive.ReadAtLeastAsync(buffer, ChunkBytes, throwOnEndOfStream: false, patience.Token) is > 0 and var length)
        {
            check.Add(buffer.AsSpan(0, length));
            hash.AppendData(buffer, 0, length);
            turn.End();
            patience.CancelAfter(Timeout.InfiniteTimeSpan);
            yield return buffer.AsMemory(0, length);
            await turn.NextAsync(cancellationToken); // a few bytes from the network can keep a thread busy for a long time
            patience.CancelAfter(ProgressTimeout);
            if (length < ChunkBytes) break;
        }
        Digests.Expect(layer.DiffId, Digests.Of(hash));
        // This comes last, so that errors do not reveal the size of a response from a server that the registry has redirected to.
        await body.VerifySizeAsync(patience.Token);
        check.Window = 0;
    }

    /// <summary>Detects the compression from the first bytes, because media types are often wrong.</summary>
    public static async Task<Stream> DecompressAsync(LayerBody body, CancellationToken cancellationToken)
    {
        var reader = PipeReader.Create(body, new StreamPipeReaderOptions(bufferSize: 64 * 1024));
        var start = (await reader.ReadAtLeastAsync(4, cancellationToken)).Buffer;
        var magic = start.Slice(0, Math.Min(4, start.Length)).ToArray();
        reader.AdvanceTo(start.Start);
        if (magic is [0x1f, 0x8b, ..]) return new GZipStream(reader.AsStream(), CompressionMode.Decompress);
        if (magic is not ([0x28, 0xb5, 0x2f, 0xfd] or [>= 0x50 and <= 0x5f, 0x2a, 0x4d, 0x18])) return reader.AsStream();
        return new ZstandardStream(reader.AsStream(), new ZstandardDecompressionOptions { MaxWindowLog2 = MaxWindowLog });
    }
}
