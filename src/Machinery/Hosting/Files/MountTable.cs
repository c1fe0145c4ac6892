using System.Text;

namespace MiniKube.Machinery.Hosting.Files;

/// <param name="Point">Where it is mounted.</param>
/// <param name="RootBytes">The size of its path in the file system that it shows, as the table lists it.</param>
public readonly record struct MountEntry(string Point, long RootBytes);

/// <summary>Reads <c>mountinfo</c> (proc(5)). A pod chooses the root of a subPath mount, so that field can have any length, and can
/// contain carriage returns, which the kernel does not escape and .NET treats as line breaks.</summary>
public static class MountTable
{
    private const int RootField = 3;
    private const int PointField = 4;

    public static IEnumerable<MountEntry> Read(string path = "/proc/self/mountinfo")
    {
        using var file = File.OpenRead(path);
        var (buffer, point, field, rootBytes) = (new byte[16 * 1024], new List<byte>(), 0, 0L);
        while (file.Read(buffer) is > 0 and var length)
        {
            for (var i = 0; i < length; i++)
            {
                if (buffer[i] == '\n')
                {
                    yield return new(Encoding.UTF8.GetString([.. point]).Replace("\\040", " ", StringComparison.Ordinal), rootBytes);
                    point.Clear();
                    (field, rootBytes) = (0, 0);
                }
                else if (buffer[i] == ' ') field++;
                else if (field == RootField) rootBytes++;
                else if (field == PointField) point.Add(buffer[i]);
            }
        }
    }
}
