using System.IO.Compression;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;

namespace MiniKube.Twins.Tests.Common;

/// <summary>Reads and writes the recorded answers of the originals, which are compressed JSON.</summary>
internal static class TwinFiles
{
    /// <summary>This project's folder in the source tree.</summary>
    public static string Folder { get; } = Path.GetFullPath($"{AppContext.BaseDirectory}/../../../../tests/Twins");

    /// <param name="path">Absolute, or relative to <see cref="Folder"/>.</param>
    public static T Read<T>(string path)
    {
        using var file = new BrotliStream(File.OpenRead(Path.Combine(Folder, path)), CompressionMode.Decompress);
        return JsonSerializer.Deserialize<T>(file, JsonSerializerOptions.Web)!;
    }

    /// <param name="path">Absolute, or relative to <see cref="Folder"/>.</param>
    public static void Write<T>(string path, T recording)
    {
        using var file = new BrotliStream(File.Create(Path.Combine(Folder, path)), new BrotliCompressionOptions { Quality = 9 });
        JsonSerializer.Serialize(file, recording, JsonSerializerOptions.Web);
    }

    /// <summary>A recording keeps the digest of its generated inputs, so that a changed generator cannot pass unnoticed.</summary>
    public static string Digest(string inputs) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(inputs)))[..16];
}
