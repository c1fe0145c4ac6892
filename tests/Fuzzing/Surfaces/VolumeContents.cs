using System.Text;
using MiniKube.Fuzzing.Tests.Engine;
using MiniKube.Machinery.Api.Rules.ContainerInputs;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Node.Kubelet.Volumes;
using MiniKube.Node.Kubelet.Volumes.Types.Projected;

namespace MiniKube.Fuzzing.Tests.Surfaces;

/// <summary>
/// The contents of a volume: a line <c>key=text</c> for each file, or <c>key>path</c> to give it another path. Nothing may appear outside
/// of the volume, and what is accepted must be readable under its path.
/// </summary>
internal sealed class VolumeContents : ISurface
{
    private readonly string _root =
        Path.Combine(Directory.Exists("/dev/shm") ? "/dev/shm" : Path.GetTempPath(), $"mk-fuzz-{Environment.ProcessId}");

    public IReadOnlyList<byte[]> Corpus { get; } = [.. new[]
    {
        "a=1\nb=2\nb>x/y", "..data=1", "k=v\nk>a/../b", "a.b-c_d=x\na.b-c_d>1/2/3/4",
    }.Select(Encoding.UTF8.GetBytes)];

    public IReadOnlyList<string> Words { get; } = ["../", "/", "..", ".", "..data", "..data_tmp", "x/y", "/etc/passwd", "a>", "a=", ">",
        "=", "\n", new string('x', 256), "a/" + new string('y', 250) + "/z"];

    public ValueTask<string> TakeAsync(byte[] input)
    {
        var (data, items) = (new Dictionary<string, string>(), new List<KeyToPath>());
        foreach (var line in Encoding.UTF8.GetString(input).Split('\n').Take(30))
        {
            if (line.Split('=', 2) is [var key, var text]) data[key] = text;
            else if (line.Split('>', 2) is [var from, var to]) items.Add(new KeyToPath { Key = from, Path = to });
        }

        var folder = Path.Combine(Directory.CreateDirectory(_root).FullName, "volume");
        try
        {
            var files = VolumeFiles.From(new ConfigMap { Data = data }, items, null, optional: true);
            new AtomicWriter(TimeProvider.System).Write(folder, files, null);
            foreach (var (path, file) in files.GroupBy(f => VolumeFiles.CleanPath(f.Key)).Select(same => same.Last()))
            {
                if (!File.ReadAllBytes(Path.Combine(folder, path)).AsSpan().SequenceEqual(file.Content))
                    throw new InvalidOperationException("a file holds something else");
            }

            return new($"{Math.Min(files.Count, 9)} files");
        }
        catch (Exception e) when (e is VolumeException or IOException or UnauthorizedAccessException) // these become an event of the pod
        {
            return new(e is VolumeException ? Refusal.Of(e.Message) : e.GetType().Name);
        }
        finally
        {
            if (Directory.Exists(folder)) Directory.Delete(folder, recursive: true);
            if (Directory.EnumerateFileSystemEntries(_root).Any())
                throw new InvalidOperationException("something appeared outside of the volume");
            Directory.Delete(_root);
        }
    }
}
