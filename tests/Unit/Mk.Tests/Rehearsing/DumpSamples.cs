using System.Diagnostics;
using System.Formats.Tar;
using System.IO.Compression;
using System.Text;
using MiniKube.Cli.Mk;
using MiniKube.Cli.Mk.Rehearsing;
using MiniKube.Fakes;

namespace MiniKube.Mk.Tests.Rehearsing;

/// <summary>Writes small dumps and archives into a temporary folder, and reads them.</summary>
public abstract class DumpSamples : IDisposable
{
    protected const string Node = """{"apiVersion": "v1", "kind": "Node", "metadata": {"name": "n0"}}""";
    protected const string Secret = """{"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "s"}, "data": {"a": "hunter2"}}""";

    protected string Folder { get; } = Directory.CreateTempSubdirectory("mk-dump-").FullName;

    public void Dispose()
    {
        Directory.Delete(Folder, recursive: true);
        GC.SuppressFinalize(this);
    }

    protected static string Pod(string name) =>
        $$"""{"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "{{name}}", "namespace": "shop"}, "spec": {"nodeName": "n0"} }""";

    protected static string YamlList(string kind, params string[] items) =>
        $"apiVersion: v1\nitems:\n{string.Concat(items.Select(item => $"- {item}\n"))}kind: {kind}\n";

    protected static byte[] Bytes(string text) => Encoding.UTF8.GetBytes(text);

    protected static byte[] Gzip(byte[] content)
    {
        var packed = new MemoryStream();
        using (var gzip = new GZipStream(packed, CompressionLevel.Optimal)) gzip.Write(content);
        return packed.ToArray();
    }

    protected static byte[] Tar(params (string Name, byte[] Content)[] files)
    {
        var packed = new MemoryStream();
        using (var tar = new TarWriter(packed))
        {
            foreach (var (name, content) in files)
                tar.WriteEntry(new GnuTarEntry(TarEntryType.RegularFile, name) { DataStream = new MemoryStream(content) });
        }

        return packed.ToArray();
    }

    /// <summary>Applies formats such as <c>tar.gz</c> from left to right.</summary>
    protected byte[] Pack(string formats, byte[] content) => formats.Split('.').Aggregate(content, (inner, format) => format switch
    {
        "gz" => Gzip(inner),
        "tar" => Tar(("./d/all", inner)),
        "zip" => Zip(inner),
        "zst" => Zstd.Compress(inner),
        _ => Compress(format, inner),
    });

    protected string Write(string name, string text) => Write(name, Bytes(text));

    protected string Write(string name, byte[] content)
    {
        var path = Path.Combine(Folder, name);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllBytes(path, content);
        return path;
    }

    private protected static ClusterCopy Read(string path) => CopyReader.Read([path]);

    protected static void AssertRefused(string path, string message) =>
        Assert.Contains(message, Assert.Throws<CommandException>(() => Read(path)).Message, StringComparison.Ordinal);

    private static byte[] Zip(byte[] content)
    {
        var packed = new MemoryStream();
        using (var zip = new ZipArchive(packed, ZipArchiveMode.Create))
        using (var entry = zip.CreateEntry("d/all.json").Open())
        {
            entry.Write(content);
        }

        return packed.ToArray();
    }

    private byte[] Compress(string program, byte[] content)
    {
        var start = new ProcessStartInfo(program, ["-c", Write("plain", content)]) { RedirectStandardOutput = true };
        using var process = Process.Start(start)!;
        var packed = new MemoryStream();
        process.StandardOutput.BaseStream.CopyTo(packed);
        return packed.ToArray();
    }
}
