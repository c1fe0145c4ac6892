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

    /// <summary>Refuses JSON that lacks a member of a record, as that of another program does.</summary>
    public static JsonSerializerOptions Strict { get; } =
        new(JsonSerializerOptions.Web) { RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true };

    /// <param name="path">Absolute, or relative to <see cref="Folder"/>.</param>
    /// <exception cref="InputException">The file cannot be read, or is not such a recording.</exception>
    public static T Read<T>(string path)
    {
        path = Path.Combine(Folder, path);
        try
        {
            using var file = new BrotliStream(File.OpenRead(path), CompressionMode.Decompress);
            return JsonSerializer.Deserialize<T>(file, Strict) ?? throw new JsonException();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new InputException($"cannot read the recording: {e.Message}");
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            throw new InputException($"{path} is damaged, or is not a recording of this twin");
        }
    }

    /// <summary>Replaces the file in one step, so that an interruption leaves the previous recording.</summary>
    /// <param name="path">Absolute, or relative to <see cref="Folder"/>.</param>
    public static void Write<T>(string path, T recording)
    {
        path = Path.Combine(Folder, path);
        var temporary = path + ".tmp";
        using (var file = new BrotliStream(File.Create(temporary), new BrotliCompressionOptions { Quality = 9 }))
            JsonSerializer.Serialize(file, recording, JsonSerializerOptions.Web);
        File.Move(temporary, path, overwrite: true);
    }

    /// <summary>A recording keeps the digest of its generated inputs, so that a changed generator cannot pass unnoticed.</summary>
    public static string Digest(string inputs) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(inputs)))[..16];
}
