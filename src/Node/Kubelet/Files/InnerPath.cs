using System.Text;

namespace MiniKube.Node.Kubelet.Files;

/// <summary>Walks a path inside a folder that others may write to, one open folder after the other, so that nothing they exchange meanwhile
/// can lead out of it. Links are followed as long as they stay inside.</summary>
public static class InnerPath
{
    private const int MaxLinks = 40;
    private const int MaxDepth = 256;

    /// <summary>Including those in links, and those that lead back.</summary>
    private const int MaxSteps = 512;

    /// <param name="root">The folder to stay in. It remains the caller's.</param>
    /// <param name="folderMode">Folders that do not exist are made with this mode; null makes none.</param>
    /// <exception cref="IOException">The path leads out of the folder or to nothing, or has too many links or steps.</exception>
    public static Inode Open(Inode root, string path, UnixFileMode? folderMode = null, bool followLinks = true)
    {
        var folders = new Stack<Inode>();
        try
        {
            var rest = new Stack<byte[]>();
            Push(rest, Encoding.UTF8.GetBytes(path));
            var links = followLinks ? MaxLinks : 0;
            for (var steps = 0; rest.TryPop(out var step); steps++)
            {
                if (steps == MaxSteps) throw new IOException("the path has too many steps");
                if (step.AsSpan().SequenceEqual("."u8)) continue;
                if (step.AsSpan().SequenceEqual(".."u8))
                {
                    if (!folders.TryPop(out var left)) throw new IOException("the path leads out of the folder");
                    left.Dispose();
                    continue;
                }
                var next = Step(folders.Count > 0 ? folders.Peek() : root, step, folderMode);
                folders.Push(next);
                if (folders.Count > MaxDepth) throw new IOException("the path has too many steps");
                if (next.Kind != InodeKind.Link) continue;
                if (links-- == 0) throw new IOException("too many levels of symbolic links");
                Push(rest, next.ReadLink());
                folders.Pop().Dispose();
            }
            return folders.Count > 0 ? folders.Pop() : Inode.At(root.Path);
        }
        finally
        {
            foreach (var folder in folders) folder.Dispose();
        }
    }

    private static Inode Step(Inode folder, byte[] name, UnixFileMode? folderMode) => folderMode is { } mode
        ? folder.FindOrMakeFolder(name, mode)
        : folder.Find(name) ?? throw new FileNotFoundException("no such file or directory");

    private static void Push(Stack<byte[]> rest, byte[] path)
    {
        if (path is [(byte)'/', ..]) throw new IOException("an absolute path leads out of the folder");
        var steps = new List<byte[]>();
        foreach (var range in path.AsSpan().Split((byte)'/'))
        {
            if (!path.AsSpan(range).IsEmpty) steps.Add(path[range]);
        }
        for (var i = steps.Count - 1; i >= 0; i--) rest.Push(steps[i]);
    }
}
