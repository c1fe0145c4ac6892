using System.Formats.Tar;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Hosting.Files;

namespace MiniKube.Machinery.Cluster.Images;

/// <summary>A file, folder or link in the only layer of an image.</summary>
public sealed record LayerEntry(string Path, TarEntryType Type, byte[]? Content = null, string? Link = null,
    UnixFileMode Mode = (UnixFileMode)0x1ED);

/// <summary>An image to build: its names, the command it runs, and its layer.</summary>
public sealed record ImageSpec(IReadOnlyList<string> Names, IReadOnlyList<string> Command, IReadOnlyList<LayerEntry> Layer)
{
    public IReadOnlyList<string> Environment { get; init; } = ["PATH=/bin:/sbin:/usr/bin:/usr/sbin"];
}

/// <summary>
/// Writes images into one archive in the format of <c>docker save</c>, which both containerd and Docker import. The same input gives the
/// same bytes.
/// </summary>
public static class ImageArchive
{
    private const string Manifest = "manifest.json";

    internal static string NodeArchitecture => RuntimeInformation.ProcessArchitecture == Architecture.Arm64 ? "arm64" : "amd64";

    public static void Write(string file, IReadOnlyList<ImageSpec> images)
    {
        var temporary = file + ".tmp";
        using (var archive = new TarWriter(File.Create(temporary), TarEntryFormat.Ustar))
        {
            var manifest = new JsonArray();
            foreach (var image in images) manifest.Add((JsonNode)WriteImage(archive, image));
            Add(archive, Manifest, JsonBytes(manifest));
        }

        using (var written = File.OpenHandle(temporary, access: FileAccess.Write)) DurableFiles.SyncData(written);
        File.Move(temporary, file, overwrite: true);
        DurableFiles.SyncFolder(Path.GetDirectoryName(Path.GetFullPath(file))!);
    }

    /// <summary>Whether a file is as <see cref="Write"/> has left it: each entry is named after its digest, and the manifest is last.
    /// </summary>
    internal static bool IsIntact(string file)
    {
        try
        {
            using var stream = File.OpenRead(file);
            using var archive = new TarReader(stream);
            while (archive.GetNextEntry() is { DataStream: { } content } entry)
            {
                if (entry.Name == Manifest) return JsonNode.Parse(content) is JsonArray && stream.Length % 512 == 0;
                if (!entry.Name.StartsWith(Convert.ToHexStringLower(SHA256.HashData(content)), StringComparison.Ordinal)) break;
            }

            return false;
        }
        catch (Exception e) when (e is IOException or InvalidDataException or System.Text.Json.JsonException or FormatException
            or OverflowException or NotSupportedException or InvalidOperationException or ArgumentException)
        {
            return false;
        }
    }

    /// <summary>The names of the images in an archive that <see cref="Write"/> has written.</summary>
    public static IReadOnlyList<string> NamesIn(string file)
    {
        using var archive = new TarReader(File.OpenRead(file));
        while (archive.GetNextEntry() is { } entry)
        {
            if (entry is { Name: Manifest, DataStream: { } json })
                return [.. JsonNode.Parse(json)!.AsArray().SelectMany(image => image!["RepoTags"]!.AsArray().GetValues<string>())];
        }

        throw new ClusterException($"{file} is not an image archive");
    }

    private static JsonObject WriteImage(TarWriter archive, ImageSpec image)
    {
        var layer = Layer(image.Layer);
        var digest = Digest(layer);
        var config = JsonBytes(new JsonObject
        {
            ["architecture"] = NodeArchitecture,
            ["os"] = "linux",
            ["created"] = "2026-01-01T00:00:00Z",
            ["config"] = new JsonObject { ["Cmd"] = Strings(image.Command), ["Env"] = Strings(image.Environment), ["WorkingDir"] = "/" },
            ["rootfs"] = new JsonObject { ["type"] = "layers", ["diff_ids"] = new JsonArray("sha256:" + digest) },
            ["history"] = new JsonArray(new JsonObject { ["created"] = "2026-01-01T00:00:00Z", ["created_by"] = "mk" }),
        });
        var configName = Digest(config) + ".json";
        var layerName = digest + "/layer.tar";
        Add(archive, configName, config);
        Add(archive, layerName, layer);
        return new JsonObject { ["Config"] = configName, ["RepoTags"] = Strings(image.Names), ["Layers"] = new JsonArray(layerName) };
    }

    private static byte[] Layer(IReadOnlyList<LayerEntry> entries)
    {
        using var buffer = new MemoryStream();
        using (var tar = new TarWriter(buffer, TarEntryFormat.Ustar, leaveOpen: true))
        {
            foreach (var entry in entries)
            {
                var item = new UstarTarEntry(entry.Type, entry.Path) { Mode = entry.Mode, ModificationTime = DateTimeOffset.UnixEpoch };
                if (entry.Link is not null) item.LinkName = entry.Link;
                if (entry.Content is not null) item.DataStream = new MemoryStream(entry.Content);
                tar.WriteEntry(item);
            }
        }

        return buffer.ToArray();
    }

    private static void Add(TarWriter archive, string name, byte[] content) =>
        archive.WriteEntry(
            new UstarTarEntry(TarEntryType.RegularFile, name)
            {
                DataStream = new MemoryStream(content),
                ModificationTime = DateTimeOffset.UnixEpoch,
            });

    private static JsonArray Strings(IEnumerable<string> values) => new([.. values.Select(v => (JsonNode)v)]);

    private static byte[] JsonBytes(JsonNode node) => System.Text.Encoding.UTF8.GetBytes(node.ToJsonString());

    private static string Digest(byte[] bytes) => Convert.ToHexStringLower(SHA256.HashData(bytes));
}
