using System.Text;

namespace MiniKube.Machinery.Hosting.Files;

/// <param name="Point">Where it is mounted.</param>
/// <param name="Device">Its number, such as <c>8:1</c>.</param>
public readonly record struct MountEntry(string Point, string Device);

/// <summary>Reads <c>mountinfo</c> (proc(5)). A pod chooses the root of a subPath mount, so that field can have any length, and can
/// contain carriage returns, which the kernel does not escape and .NET treats as line breaks.</summary>
public static class MountTable
{
    private const int DeviceField = 2;
    private const int PointField = 4;

    public static IEnumerable<MountEntry> Read(string path = "/proc/self/mountinfo")
    {
        using var file = File.OpenRead(path);
        var (buffer, point, device, field) = (new byte[16 * 1024], new List<byte>(), "", 0);
        while (file.Read(buffer) is > 0 and var length)
        {
            for (var i = 0; i < length; i++)
            {
                if (buffer[i] == '\n')
                {
                    var folder = Encoding.UTF8.GetString([.. point]).Replace("\\040", " ", StringComparison.Ordinal);
                    yield return new(folder, device);
                    point.Clear();
                    (field, device) = (0, "");
                }
                else if (buffer[i] == ' ') field++;
                else if (field == DeviceField) device += (char)buffer[i];
                else if (field == PointField) point.Add(buffer[i]);
            }
        }
    }
}
