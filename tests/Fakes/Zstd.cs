using System.IO.Compression;

namespace MiniKube.Fakes;

public static class Zstd
{
    public static byte[] Compress(byte[] content)
    {
        using var packed = new MemoryStream();
        using (var zstd = new ZstandardStream(packed, CompressionMode.Compress)) zstd.Write(content);
        return packed.ToArray();
    }
}
