using System.Text;

namespace MiniKube.Node.Kubelet.Resources;

/// <summary>Visits a cgroup and its descendants, whatever their names and their depth.</summary>
internal static class CgroupWalk
{
    /// <param name="enter">Gets a temporary path of each cgroup, before its children are listed.</param>
    /// <param name="leave">Gets the parent and the name of each cgroup, after its children.</param>
    /// <exception cref="IOException">A folder cannot be opened.</exception>
    public static void Visit(string directory, Action<string> enter, Action<Inode, byte[]> leave)
    {
        // Only one folder is open at a time. Cgroups cannot be moved to another parent, so ".." leads back.
        var levels = new Stack<Queue<byte[]>>([new([Encoding.UTF8.GetBytes(Path.GetFileName(directory))])]);
        var current = Inode.At(Path.GetDirectoryName(directory)!);
        try
        {
            while (levels.Count > 1 || levels.Peek().Count > 0)
            {
                if (!levels.Peek().TryPeek(out var name))
                {
                    levels.Pop();
                    MoveTo(Inode.At(current.Path + "/.."));
                    leave(current, levels.Peek().Dequeue());
                }
                else if (current.Find(name) is { } child)
                {
                    MoveTo(child);
                    enter(current.Path);
                    levels.Push(new(current.Names().Where(n => IsFolder(current, n))));
                }
                else levels.Peek().Dequeue();
            }
        }
        finally
        {
            current.Dispose();
        }

        void MoveTo(Inode next)
        {
            current.Dispose();
            current = next;
        }
    }

    private static bool IsFolder(Inode parent, byte[] name)
    {
        using var child = parent.Find(name);
        return child?.Kind == InodeKind.Folder;
    }
}
