using System.Formats.Tar;
using System.Text.Json;
using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Rules;

namespace MiniKube.Cli.Mk.Images;

/// <summary>What an uncompressed archive of <c>docker save</c>, or an OCI archive, says about its images.</summary>
/// <param name="Names">The names that containerd gives the images when it imports the archive.</param>
/// <param name="Count">The number of images. Builds for several platforms are one image.</param>
internal sealed record ArchiveContents(IReadOnlyList<string> Names, int Count)
{
    private const int MaxIndexBytes = 16 << 20;

    /// <exception cref="InvalidDataException">It is not such an archive.</exception>
    public static ArchiveContents Read(string file)
    {
        try
        {
            var files = ReadIndexes(file);
            // containerd prefers the OCI index. Docker 25 and later write both.
            if (files.ContainsKey("oci-layout") && files.TryGetValue("index.json", out var index))
                return OfOci(JsonSerializer.Deserialize(index, ArchiveJson.Default.OciIndex)!.Manifests);
            if (files.TryGetValue("manifest.json", out var manifest))
                return OfDocker(JsonSerializer.Deserialize(manifest, ArchiveJson.Default.SavedImageArray)!);
            throw new InvalidDataException("it has neither manifest.json nor index.json");
        }
        catch (JsonException e)
        {
            throw new InvalidDataException("its list of images cannot be read: " + e.Message, e);
        }
    }

    /// <summary>The name under which a node looks for an image: <c>app</c> is <c>docker.io/library/app:latest</c>.</summary>
    public static string FullName(string name) => WithTag(ImagePull.WithRegistry(name));

    public static string WithTag(string name) => name.Split('/')[^1].Contains(':') ? name : name + ":latest";

    private static ArchiveContents OfDocker(SavedImage?[] images) =>
        new([.. images.SelectMany(i => i?.RepoTags ?? []).OfType<string>().Select(FullName).Distinct()], images.Length);

    /// <summary>The name in the OCI annotation may be only a tag, which does not identify an image.</summary>
    private static ArchiveContents OfOci(OciImage?[] images) => new(
        [
            .. images.Select(i => i?.Annotations?.GetValueOrDefault("io.containerd.image.name")
                    ?? i?.Annotations?.GetValueOrDefault("org.opencontainers.image.ref.name"))
                .OfType<string>().Where(name => name.AsSpan().ContainsAny("/:@")).Distinct(),
        ],
        images.GroupBy(i => i?.Platform).Select(same => same.DistinctBy(i => i?.Digest).Count()).DefaultIfEmpty().Max());

    /// <summary>Reads the whole archive, so that a truncated one is noticed.</summary>
    private static Dictionary<string, byte[]> ReadIndexes(string file)
    {
        Dictionary<string, byte[]> files = [];
        using var stream = File.OpenRead(file);
        using var archive = new TarReader(stream);
        try
        {
            while (archive.GetNextEntry() is { } entry)
            {
                if (entry.DataOffset + entry.Length > stream.Length) throw new EndOfStreamException();
                var name = entry.Name.TrimStart('.', '/');
                if (name is not ("oci-layout" or "index.json" or "manifest.json") || entry.Length > MaxIndexBytes) continue;
                files[name] = new byte[entry.Length];
                entry.DataStream?.ReadExactly(files[name]);
                if (files[name].AsSpan().Trim(" \t\r\n"u8).SequenceEqual("null"u8)) files.Remove(name);
            }
        }
        catch (Exception e) when (e is EndOfStreamException or InvalidDataException or FormatException or OverflowException
            or NotSupportedException or InvalidOperationException or ArgumentException)
        {
            throw new InvalidDataException("it is not a complete tar file", e);
        }

        return files;
    }
}

internal sealed record SavedImage(string?[]? RepoTags = null);

internal sealed record OciIndex(OciImage?[] Manifests);

internal sealed record OciImage(string Digest, Dictionary<string, string?>? Annotations = null, OciPlatform? Platform = null);

internal sealed record OciPlatform(string? Os = null, string? Architecture = null, string? Variant = null);

[JsonSourceGenerationOptions(PropertyNameCaseInsensitive = true, RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(SavedImage[]))]
[JsonSerializable(typeof(OciIndex))]
internal sealed partial class ArchiveJson : JsonSerializerContext;
